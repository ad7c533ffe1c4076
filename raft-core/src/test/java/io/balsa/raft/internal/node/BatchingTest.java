package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchConfig;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests how long a leader holds proposals back, and that none is lost. */
@DisplayName("BatchingTest: Proposals that wait to be batched")
class BatchingTest {

    private static final Duration DELAY = Duration.ofMillis(10);
    private static final BatchConfig THREE_OR_TEN_BYTES = new BatchConfig(3, 10, DELAY);

    private final MemoryStorage store = new MemoryStorage();

    @AutoClose
    private SteppedNode node = new SteppedNode(
            SteppedNode.voters(1, 2, 3),
            SteppedNode.config().batching(THREE_OR_TEN_BYTES).build(),
            store);

    private CompletableFuture<Applied> ask(String command) {
        CompletableFuture<Applied> future = node.propose(command);
        node.agents.runAll();
        return future;
    }

    private void propose(String... commands) {
        for (String command : commands) {
            var _ = ask(command);
        }
    }

    /** How many entries the leader has appended since its no-op. */
    private long appended() {
        return node.status().lastIndex() - 1;
    }

    private static String resultOf(CompletableFuture<Applied> future) {
        assertThat(future).isCompleted();
        return new String(future.join().result(), StandardCharsets.UTF_8);
    }

    @Test
    @DisplayName("are appended as one run at the count limit, and each gets its own result")
    void byCount() {
        node.start().lead();
        node.transport.takeSent();

        CompletableFuture<Applied> first = ask("a");
        CompletableFuture<Applied> second = ask("b");
        long before = appended();
        CompletableFuture<Applied> third = ask("c");
        List<Integer> entries = node.transport.takeSent().stream()
                .filter(message ->
                        message instanceof AppendEntries && message.to().equals(TWO))
                .flatMap(message -> ((AppendEntries) message).runs().stream())
                .map(EntryRun::count)
                .toList();
        node.acknowledge();

        assertThat(before).isZero();
        assertThat(entries).containsExactly(3);
        assertThat(List.of(resultOf(first), resultOf(second), resultOf(third))).containsExactly("a", "b", "c");
    }

    @Test
    @DisplayName("are appended at the byte limit")
    void byBytes() {
        node.start().lead();

        propose("12345");
        long before = appended();
        propose("67890");

        assertThat(before).isZero();
        assertThat(appended()).isEqualTo(2);
    }

    @Test
    @DisplayName("are appended when the oldest reaches the maximum delay, for which the agent wakes up")
    void byDelay() {
        node.start().lead();

        propose("a");
        node.advance(Duration.ofMillis(6));
        propose("b");
        long sleeps = node.agents.nanosToDeadline("consensus");
        node.advance(Duration.ofMillis(3));
        long before = appended();
        node.advance(Duration.ofMillis(1));

        assertThat(sleeps).isEqualTo(Duration.ofMillis(4).toNanos());
        assertThat(before).isZero();
        assertThat(appended()).isEqualTo(2);
    }

    @Test
    @DisplayName("are replayed as separate commands after a restart, whatever bytes they contain")
    void appliedOneByOneAgain() {
        node.start().lead();
        propose("\u00ff\u00fe", "", "{}");
        node.acknowledge();
        List<String> applied = List.copyOf(node.recorder.applied);
        node.close();

        node = new SteppedNode(SteppedNode.voters(1, 2, 3), SteppedNode.config().build(), store);
        node.start().lead();

        assertThat(applied).containsExactly("2:\u00ff\u00fe", "3:", "4:{}");
        assertThat(node.recorder.applied).isEqualTo(applied);
    }

    @Test
    @DisplayName("are appended immediately when the batching delay is switched off")
    void switchedOff() {
        node.start().lead();
        propose("a");

        node.node.batching(BatchConfig.defaults());
        long sleeps = node.agents.nanosToDeadline("consensus");
        node.advance(Duration.ZERO);
        long released = appended();
        propose("b");

        assertThat(sleeps).isZero();
        assertThat(released).isEqualTo(1);
        assertThat(appended()).isEqualTo(2);
    }

    @Test
    @DisplayName("follow new batch limits that are set while they wait")
    void switchedToLess() {
        node.start().lead();
        propose("a", "b");

        node.node.batching(new BatchConfig(2, 1000, Duration.ofSeconds(1)));
        long sleeps = node.agents.nanosToDeadline("consensus");
        node.advance(Duration.ZERO);
        long released = appended();
        propose("c");

        assertThat(sleeps).isZero();
        assertThat(released).isEqualTo(2);
        assertThat(appended()).isEqualTo(2);
    }

    @Test
    @DisplayName("are refused when their leader is deposed, and the new leader is named")
    void deposed() {
        node.start().lead();
        CompletableFuture<Applied> waiting = ask("a");

        node.receive(new Heartbeat(node.status().term() + 1, TWO, ONE, 0, 1));

        assertThat(failureOf(waiting))
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        e -> assertThat(e.leader().orElseThrow().id()).isEqualTo(TWO));
        assertThat(appended()).isZero();
        assertThat(node.running().pendingBytes()).isZero();
    }

    @Test
    @DisplayName("do not wait at a follower, which refuses them at once")
    void follower() {
        node.start();

        assertThat(failureOf(ask("a"))).isInstanceOf(NotLeaderException.class);
    }

    @Test
    @DisplayName("are appended before a leadership transfer, which would reject them")
    void transfer() {
        node.start().lead();
        CompletableFuture<Applied> waiting = ask("a");

        var _ = node.node.transferLeadership(2);
        node.agents.runAll();
        node.acknowledge();

        assertThat(resultOf(waiting)).isEqualTo("a");
    }

    @Test
    @DisplayName("fail as not applied when their node closes")
    void closed() {
        node.start().lead();
        CompletableFuture<Applied> waiting = ask("a");

        node.close();

        assertThat(failureOf(waiting)).isInstanceOf(NodeStoppedException.class);
        assertThat(node.running().pendingBytes()).isZero();
    }

    @Test
    @DisplayName(
            "cannot be given a delay above the election timeout, after which followers abandon forwarded proposals")
    void notTooLong() {
        RaftConfig.Builder settings = SteppedNode.config().electionTimeout(Duration.ofMillis(500));
        BatchConfig patient = new BatchConfig(3, 10, Duration.ofMillis(501));
        node = new SteppedNode(SteppedNode.voters(1, 2, 3), settings.build(), store).start();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.node.batching(patient))
                .withMessageContaining("maxDelay");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings.batching(patient).build())
                .withMessageContaining("batching.maxDelay");
    }

    @Test
    @DisplayName("accept new batching and pipelining settings only while the node runs")
    void notRunning() {
        assertThatIllegalStateException().isThrownBy(() -> node.node.batching(THREE_OR_TEN_BYTES));
        assertThatIllegalStateException().isThrownBy(() -> node.node.pipelining(PipelineConfig.defaults()));
    }

    @Test
    @DisplayName("are batched with the leader's own proposals if a follower forwarded them")
    void passedOn() {
        try (SteppedCluster cluster = forwarding()) {
            long leader = cluster.awaitLeader();

            long start = cluster.server(leader).node.status().lastIndex();
            CompletableFuture<Applied> first = cluster.propose(cluster.follower(), "a");
            long before = cluster.server(leader).node.status().lastIndex();
            CompletableFuture<Applied> second = cluster.propose(leader, "b");
            cluster.advance(Duration.ofMillis(200));

            assertThat(before).isEqualTo(start);
            assertThat(List.of(resultOf(first), resultOf(second))).containsExactly("a", "b");
        }
    }

    @Test
    @DisplayName("are never appended by a later leader if a follower forwarded them")
    void passedOnAndDeposed() {
        try (SteppedCluster cluster = forwarding()) {
            long leader = cluster.awaitLeader();
            long follower = cluster.follower();
            CompletableFuture<Applied> waiting = cluster.propose(follower, "a");

            long term = cluster.server(leader).node.status().term();
            cluster.deliver(
                    new AppendEntriesRejected(term + 1, NodeId.of(follower), NodeId.of(leader), 1, LogPosition.ZERO));
            cluster.advance(Duration.ofSeconds(5));
            var _ = cluster.propose(cluster.awaitLeader(), "b");
            cluster.advance(Duration.ofSeconds(2));

            assertThat(cluster.sent(ForwardedFailure.class))
                    .extracting(ForwardedFailure::reason)
                    .containsExactly(ForwardedFailure.Reason.NOT_LEADER);
            assertThat(failureOf(waiting)).isInstanceOf(NotLeaderException.class);
            assertThat(cluster.applied(follower)).containsExactly("b");
        }
    }

    private static SteppedCluster forwarding() {
        BatchConfig patient = new BatchConfig(2, 1000, Duration.ofSeconds(1));
        return new SteppedCluster(
                3, SteppedNode.config().forwardProposals(true).batching(patient).build());
    }
}
