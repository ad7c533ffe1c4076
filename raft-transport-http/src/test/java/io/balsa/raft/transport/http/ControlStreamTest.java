package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.Lane;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class ControlStreamTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @AutoClose
    private final Nodes nodes = new Nodes("test");

    private final List<NarrowLink> links = new ArrayList<>();

    @AfterEach
    void closeLinks() throws IOException {
        for (NarrowLink link : links) {
            link.close();
        }
    }

    @Test
    void heartbeatsAndVotesOvertakeAFrameThatFillsTheLink() throws IOException {
        try (Server one = start(1, 2);
                Server two = start(2, 2)) {
            NarrowLink link = linkTo(two.transport);
            one.setPeers(Member.of(2, link.address()));
            await().until(() -> one.link().connected());
            link.block();

            one.send(two.id, Frames.sized(Lane.ENTRIES, 1, 4 << 20));
            await().until(() -> one.link().queuedBytes() == 0);
            one.send(two.id, Frames.numbered(Lane.HEARTBEAT, 2));
            one.send(two.id, Frames.numbered(Lane.URGENT, 3));
            await().until(() -> two.hasReceived(3));
            link.open();

            await().untilAsserted(() -> assertThat(two.recorder.numbers()).containsExactly(2, 3, 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1", "2, 2"})
    void urgentFramesKeepTheirOrderFromBeforeTheHello(int senderVersion, int receiverVersion) {
        try (Server one = start(1, senderVersion);
                Server two = start(2, receiverVersion)) {
            List<Integer> numbers = IntStream.range(0, 5000).boxed().toList();
            Server.connect(one, two);

            numbers.forEach(number -> one.send(two.id, Frames.numbered(Lane.URGENT, number)));

            await().untilAsserted(() -> assertThat(two.recorder.numbers()).isEqualTo(numbers));
            await().until(() -> one.link().connected());
        }
    }

    @Test
    void aLeaderWhoseEntriesAreBlockedIsReplaced() throws IOException {
        List<HttpTransport> transports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            transports.add(Server.builder().listen("127.0.0.1:0").build());
            transports.get(i).bind();
            linkTo(transports.get(i));
        }
        for (int i = 0; i < 3; i++) {
            RaftNode.Builder builder = nodes.builder(i + 1).transport(transports.get(i));
            for (int member = 0; member < 3; member++) {
                builder.member(member + 1, links.get(member).address());
            }
            nodes.start(builder);
        }
        await().until(() -> nodes.all().stream().allMatch(node -> node.health().ready()));
        RaftNode leader = nodes.leader();
        long term = leader.status().term();

        links.forEach(NarrowLink::block);
        CompletableFuture<?> blocked = leader.propose(new byte[100_000]);

        await().until(() -> nodes.all().stream()
                .anyMatch(node -> !node.equals(leader)
                        && node.status().isLeader()
                        && node.status().term() > term));
        assertThat(blocked).failsWithin(TIMEOUT);
    }

    private NarrowLink linkTo(HttpTransport target) throws IOException {
        NarrowLink link = new NarrowLink(target.port());
        links.add(link);
        return link;
    }

    private static Server start(long id, int protocol) {
        return Server.start(
                id,
                settings ->
                        settings.protocols(1, protocol).silenceTimeout(TIMEOUT).connectTimeout(TIMEOUT));
    }
}
