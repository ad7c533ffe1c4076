package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.applied;
import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.ElectionEvent;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.fixtures.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** With real threads, over a local network. */
@DisplayName("ChangingClusterTest: A cluster that changes")
@Timeout(120)
class ChangingClusterTest {

    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Timeouts.ABOVE_PAUSES)
            .heartbeatInterval(Duration.ofMillis(50))
            .transferOnClose(true)
            .snapshots(SnapshotConfig.builder()
                    .everyEntries(100)
                    .trailingEntries(5)
                    .chunkBytes(1024)
                    .compress(true)
                    .build())
            .build();

    @Test
    @DisplayName("adds a voter that needs a snapshot, while commands continue")
    void grows() throws Exception {
        try (LocalCluster cluster = new LocalCluster(1).config(CONFIG).startAll()) {
            RaftNode leader = cluster.node(cluster.awaitLeader());
            propose(leader, 500);
            await().until(() -> leader.snapshots().latest().isPresent());

            LocalCluster.Journal journal = new LocalCluster.Journal();
            try (RaftNode joiner = cluster.builder(2, journal).join().build()) {
                joiner.start();
                retryWhileRefused(() -> leader.membership().addLearner(2, "local:2"));
                CompletableFuture<?> added = CompletableFuture.runAsync(
                        () -> retryWhileRefused(() -> leader.membership().promote(2)));
                propose(leader, 300);
                get(added);

                long last = applied(leader, "last").index();
                List<String> commands = get(joiner.read(ReadPolicy.LOCAL, last, journal::commands));
                assertThat(commands).hasSize(801).endsWith("last");
                assertThat(joiner.status().membership().voters()).containsExactly(NodeId.of(1), NodeId.of(2));

                retryWhileRefused(() -> leader.transferLeadership(2));
                retryWhileRefused(() -> joiner.membership().remove(1));
                await().until(() -> leader.status().role() != RaftRole.LEADER);
                assertThat(applied(joiner, "alone").result()).isEqualTo(bytes("802"));
            }
        }
    }

    /** Retries a refused request. The leader refuses while it is new or is recording store ids, and while the learner lags. */
    private static void retryWhileRefused(Supplier<CompletableFuture<?>> request) {
        await().until(() -> {
            try {
                get(request.get());
                return true;
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(ChangeRefusedException.class);
                return false;
            }
        });
    }

    private static void propose(RaftNode leader, int count) throws Exception {
        List<CompletableFuture<Applied>> done = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            done.add(leader.propose(bytes("c" + i)));
            if (i % 50 == 49) {
                get(done.get(done.size() - 1));
            }
        }
        for (CompletableFuture<Applied> each : done) {
            get(each);
        }
    }

    @Test
    @DisplayName("has a new leader in the next term if the leader transfers leadership on close")
    void transferOnClose() throws Exception {

        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Timeouts.ABOVE_PAUSES)
                .transferOnClose(true)
                .build();
        try (LocalCluster cluster = new LocalCluster(3).config(config).startAll()) {
            int first = cluster.awaitServingLeader();
            long term = cluster.node(first).status().term();
            List<RaftEvent> events = new CopyOnWriteArrayList<>();
            for (int id = 1; id <= 3; id++) {
                cluster.node(id).events().subscribe(EventLevel.INFO, 100, events::add);
            }

            cluster.stop(first);

            int second = cluster.awaitLeader();
            assertThat(second).isNotEqualTo(first);
            assertThat(cluster.node(second).status().term()).isEqualTo(term + 1);
            await().untilAsserted(() -> assertThat(events)
                    .filteredOn(ElectionEvent.Started.class::isInstance)
                    .map(ElectionEvent.Started.class::cast)
                    .filteredOn(election -> election.term() > term)
                    .map(ElectionEvent.Started::reason)
                    .containsExactly("leadership transfer"));
        }
    }

    @Test
    @DisplayName("closes its last node without waiting for a transfer")
    void lastNodeCloses() throws Exception {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofSeconds(20))
                .closeTimeout(Duration.ofMinutes(1))
                .transferOnClose(true)
                .build();
        try (LocalCluster cluster = new LocalCluster(3).config(config).startAll()) {
            int first = cluster.awaitServingLeader();
            cluster.stop(first);
            int last = cluster.awaitServingLeader();
            cluster.stop(6 - first - last);
            long sinceNanos = System.nanoTime();

            cluster.stop(last);

            assertThat(Duration.ofNanos(System.nanoTime() - sinceNanos))
                    .isLessThan(config.electionTimeout().dividedBy(2));
        }
    }

    @Test
    @DisplayName("continues from snapshots after all nodes restart")
    void restarts() throws Exception {
        try (LocalCluster cluster = new LocalCluster(3).config(CONFIG).startAll()) {
            propose(cluster.node(cluster.awaitLeader()), 300);
            for (int id = 1; id <= 3; id++) {
                cluster.stop(id);
            }

            cluster.startAll();

            RaftNode leader = cluster.node(cluster.awaitLeader());
            assertThat(applied(leader, "x").result()).isEqualTo(bytes("301"));
        }
    }
}
