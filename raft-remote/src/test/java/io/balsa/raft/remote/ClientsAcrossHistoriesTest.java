package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Applied;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.typed.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client keeps running while its group gets another history. */
@Timeout(60)
@Tag("long")
final class ClientsAcrossHistoriesTest {

    private static final byte[] TOTAL = "total".getBytes(UTF_8);

    @TempDir
    Path directory;

    private RaftNode node;
    private RaftEndpoint endpoint;
    private String address;
    private RaftClient client;
    private RemoteGroup group;

    @BeforeEach
    void start() throws IOException {
        address = "127.0.0.1:" + Ports.free(1).get(0);
        serve("first");
        client = RaftClient.of(Account.CLUSTER, address);
        group = client.group(0);
    }

    @AfterEach
    void close() {
        client.close();
        stop();
    }

    @Test
    void aCommandThatSucceedsAfterANewBootstrapWasApplied() throws Exception {
        deposit(group);
        stop();
        serve("second");

        try (RaftClient newer = RaftClient.of(Account.CLUSTER, address)) {
            deposit(newer.group(0));
            deposit(newer.group(0));
            assertThat(Codec.int64().decode(deposit(group).result())).isEqualTo(3);
            assertThat(Codec.int64().decode(deposit(newer.group(0)).result())).isEqualTo(4);
        }
    }

    @Test
    void anIndexOfTheOldHistoryIsRejectedWhetherOrNotTheNewOneHasReachedIt() throws Exception {
        long index = deposit(group).index();
        stop();
        serve("second");

        assertOtherHistory(group.read(ReadPolicy.LOCAL, index, TOTAL));
        for (int i = 0; i < index; i++) {
            node.propose(Codec.int64().encode(0L)).get();
        }
        assertOtherHistory(group.read(ReadPolicy.LINEARIZABLE, index, TOTAL));

        long current = deposit(group).index();
        assertThat(Codec.int64()
                        .decode(group.read(ReadPolicy.LOCAL, current, TOTAL).get()))
                .isEqualTo(1);
        assertOtherHistory(group.read(ReadPolicy.LOCAL, index, TOTAL));
    }

    @Test
    void anotherClientCanUseAnIndexWithItsHistory() throws Exception {
        long index = deposit(group).index();
        String history = group.historyOf(index).orElseThrow();

        try (RaftClient other = RaftClient.of(Account.CLUSTER, address)) {
            byte[] total =
                    other.group(0).read(ReadPolicy.LOCAL, history, index, TOTAL).get();
            assertThat(Codec.int64().decode(total)).isEqualTo(1);
            forceMembership();
            assertOtherHistory(other.group(0).read(ReadPolicy.LOCAL, history, index, TOTAL));
        }
    }

    @Test
    void aForcedMembershipEndsASessionAndLeavesItsUnresolvedCommandUnknown() throws Exception {
        RaftSession session = RaftSession.open(group.sessions()).get();
        forceMembership();
        RaftSession resumed = RaftSession.resume(
                group.sessions(),
                session.id(),
                2,
                new TreeMap<>(Map.of(1L, Codec.int64().encode(1L))),
                SessionRetry.backoff());

        assertThatThrownBy(() -> resumed.resolve(1).get())
                .cause()
                .isInstanceOfSatisfying(
                        SessionExpiredException.class,
                        expired -> assertThat(expired.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    /** A command that met a connection to the stopped endpoint has an unknown outcome, so a read finds the new one first. */
    private static Applied deposit(RemoteGroup group) throws Exception {
        group.read(ReadPolicy.LINEARIZABLE, TOTAL).get();
        return group.propose(Codec.int64().encode(1L)).get();
    }

    private static void assertOtherHistory(CompletableFuture<byte[]> read) {
        assertThatThrownBy(read::get)
                .cause()
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejected ->
                                assertThat(rejected.reason()).isEqualTo(RequestRejectedException.Reason.OTHER_HISTORY));
    }

    private void forceMembership() throws IOException {
        stop();
        OfflineStore.on(new NioDisk(directory.resolve("first")))
                .forceMembership(Membership.ofVoters(List.of(Member.of(1, "http://127.0.0.1:1"))));
        serve("first");
    }

    private void serve(String store) throws IOException {
        node = Account.startAlone(directory.resolve(store));
        endpoint = RaftEndpoint.builder(node).listen(address).start();
    }

    private void stop() {
        endpoint.close();
        node.close();
    }
}
