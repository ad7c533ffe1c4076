package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.host.LeaderPlan.Load;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Four hosts in a chain, each of which leads as many groups as its id says, on a network that reorders and loses records. */
class LoadSurveyTest {

    private static final int HOSTS = 4;
    private static final long TIMEOUT = 1000;

    private record Sent(NodeId from, NodeId to, ByteBuffer bytes) {}

    private final Map<NodeId, LoadSurvey> surveys = new TreeMap<>();
    private final List<Sent> network = new ArrayList<>();
    private final List<NodeId> counted = new ArrayList<>();
    private final Random random = new Random(1);
    private long nowNanos;
    private long silentHost;

    @BeforeEach
    void connect() {
        LongStream.rangeClosed(1, HOSTS).mapToObj(NodeId::of).forEach(id -> {
            List<NodeId> peers = LongStream.of(id.value() - 1, id.value() + 1)
                    .filter(peer -> peer >= 1 && peer <= HOSTS)
                    .mapToObj(NodeId::of)
                    .toList();
            surveys.put(
                    id,
                    new LoadSurvey(
                            id,
                            () -> nowNanos,
                            TIMEOUT,
                            () -> {
                                counted.add(id);
                                return new Load((int) id.value(), Set.copyOf(peers));
                            },
                            () -> peers,
                            (to, record) -> network.add(new Sent(id, to, record.encode()))));
        });
    }

    @Test
    void hostsThatBeginAtAnyTimeTakeTurnsAndLearnAllLoads() {
        Map<NodeId, CompletableFuture<Map<NodeId, Load>>> calls = new TreeMap<>();
        Map<NodeId, Integer> turns = new TreeMap<>();

        for (int step = 0; step < 50_000; step++) {
            NodeId host = NodeId.of(1 + random.nextInt(HOSTS));
            if (!calls.containsKey(host) && random.nextInt(100) == 0) {
                calls.put(host, surveys.get(host).begin());
            } else if (calls.containsKey(host) && calls.get(host).isDone() && random.nextInt(10) == 0) {
                Map<NodeId, Load> loads = calls.remove(host).join();
                assertThat(loads)
                        .hasSize(HOSTS - 1)
                        .allSatisfy((id, load) -> assertThat(load.leaders()).isEqualTo(id.value()));
                surveys.get(host).release();
                turns.merge(host, 1, Integer::sum);
            }
            step();
            assertThat(calls.values().stream().filter(CompletableFuture::isDone))
                    .hasSizeLessThan(2);
        }

        assertThat(turns).hasSize(HOSTS);
    }

    @Test
    void aHostThatNeverAnswersIsLeftOut() {
        silentHost = HOSTS;
        CompletableFuture<Map<NodeId, Load>> call = surveys.get(NodeId.of(1)).begin();

        while (nowNanos <= 2 * TIMEOUT) {
            step();
        }

        assertThat(call.getNow(Map.of())).containsOnlyKeys(NodeId.of(2), NodeId.of(3));
    }

    @Test
    void aBusyHostDoesNotCountItsGroups() {
        CompletableFuture<?> turn = surveys.get(NodeId.of(2)).begin();
        while (!turn.isDone()) {
            step();
        }

        CompletableFuture<?> waiting = surveys.get(NodeId.of(1)).begin();
        while (nowNanos <= 10 * TIMEOUT) {
            step();
        }

        assertThat(waiting).isNotDone();
        assertThat(counted).isNotEmpty().doesNotContain(NodeId.of(2));
    }

    @Test
    void aRecordKeepsItsBytesAndToleratesLaterFields() {
        SurveyRecord record = new SurveyRecord(
                7,
                List.of(NodeId.of(1), NodeId.of(2)),
                Optional.of(new SurveyRecord.Answer(true, new Load(5, Set.of(NodeId.of(3))), List.of(NodeId.of(4)))));
        String hex = "01" + "0000000000000007" + "00000002" + "0000000000000001" + "0000000000000002" + "01"
                + "00000005" + "00000001" + "0000000000000003" + "00000001" + "0000000000000004";

        assertThat(record.encode()).isEqualTo(bytes(hex));
        assertThat(SurveyRecord.decode(bytes(hex + "ff"))).isEqualTo(record);
        assertThatThrownBy(() -> SurveyRecord.decode(bytes(hex.substring(0, 40))))
                .isInstanceOf(MalformedMessageException.class);
    }

    private void step() {
        if (network.isEmpty() || random.nextInt(200) == 0) {
            nowNanos += TIMEOUT / 10;
            surveys.values().forEach(LoadSurvey::tick);
            return;
        }
        Sent sent = network.remove(random.nextInt(network.size()));
        if (sent.to.value() != silentHost && random.nextInt(20) > 0) {
            surveys.get(sent.to).onRecord(sent.from, SurveyRecord.decode(sent.bytes));
        }
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }
}
