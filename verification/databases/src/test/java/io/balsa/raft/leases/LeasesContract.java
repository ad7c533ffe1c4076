package io.balsa.raft.leases;

import static io.balsa.raft.TimedStateMachine.NO_DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The tests of deadlines and watches in a cluster, which both database adapters must pass. */
@Timeout(60)
abstract class LeasesContract<S extends TimedStateMachine> {

    static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());
    static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long HOLD = -1;
    private static final long FAIL = -2;

    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @TempDir
    private Path directory;

    private volatile long heldNode;
    private String generation = "first";

    @RegisterExtension
    final RaftCluster<S> cluster = RaftCluster.<S>byId(3, id -> stateMachine(id, directory.resolve(generation + id)))
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES))
            .config(config ->
                    config.snapshots(SnapshotConfig.builder().trailingEntries(0).build()));

    final TypedClient<Long, Long, String, Long> client = PROTOCOL.client(cluster);

    /**
     * Creates a node's state machine. A command grants a lease of so many milliseconds and returns its deadline, and
     * each advance ends one lease. The query "live" counts the leases, and "ended" returns the time at which the last
     * one ended. Every command counts as a renewal, so that the leader appends it even while its apply thread is held.
     */
    abstract S stateMachine(long node, Path path);

    /** Holds the apply thread or fails it, if the command says so. The state machine calls this before each command. */
    final void obey(long node, long command) {
        if (command == HOLD && node == heldNode) {
            held.complete(null);
            released.join();
        } else if (command == FAIL) {
            throw new InternalError("failed on purpose"); // an exception would only fail the command
        }
    }

    @Test
    void aWatchOnAFollowerSeesALeaseEndWithoutFurtherCommands() {
        CompletableFuture<Long> ended = watch(cluster.node(cluster.followers().get(0)), "ended", 0);

        long deadline = client.propose(100L).join();

        assertThat(deadline).isGreaterThan(100);
        assertThat(ended.join()).isGreaterThanOrEqualTo(deadline);
    }

    @Test
    void leasesThatOneAdvanceLeavesDueEndToo() {
        List<CompletableFuture<Long>> grants = List.of(client.propose(50L), client.propose(50L), client.propose(50L));
        grants.forEach(CompletableFuture::join);

        awaitLive(0);

        assertThat(cluster.inspect(cluster.leader(), TimedStateMachine::nextDeadline))
                .isEqualTo(NO_DEADLINE);
    }

    @Test
    void timeAndDeadlinesSurviveAResumeOfAllNodes() {
        advancePast(200);
        long distant = client.propose(HOUR).join();
        long near = client.propose(500L).join();

        List.of(1L, 2L, 3L).forEach(cluster::kill);
        List.of(1L, 2L, 3L).forEach(cluster::restart);
        awaitLive(1);

        assertAllNodesAreAt(near, distant);
    }

    @Test
    void timeAndDeadlinesSurviveARebuildOfAllNodesFromSnapshots() {
        advancePast(200);
        long distant = client.propose(HOUR).join();
        long near = client.propose(500L).join();
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.inspect(id, TimedStateMachine::nextDeadline)).isIn(near, distant);
            cluster.node(id).snapshots().trigger().join();
        }

        List.of(1L, 2L, 3L).forEach(cluster::kill);
        generation = "second";
        List.of(1L, 2L, 3L).forEach(cluster::restart);
        awaitLive(1);

        assertAllNodesAreAt(near, distant);
    }

    @Test
    void aFollowerGetsTimeAndDeadlinesFromTheLeadersSnapshot() {
        long follower = cluster.followers().get(0);
        cluster.kill(follower);
        long passed = advancePast(200);
        long distant = client.propose(HOUR).join();
        cluster.nodes().forEach(node -> node.snapshots().trigger().join());

        cluster.restart(follower);

        assertAllNodesAreAt(passed, distant);
        assertThat(cluster.node(follower).snapshots().latest()).isPresent();
    }

    @Test
    void aWatchNeverSeesATransactionThatFails() {
        heldNode = cluster.leader();
        List<RaftNode> followers =
                cluster.followers().stream().map(cluster::node).toList();
        RaftNode leader = cluster.node(heldNode);
        TypedClient<Long, Long, String, Long> direct = PROTOCOL.client(leader);
        CompletableFuture<Long> live = watch(leader, "live", 0);
        assertThat(direct.read("live").join()).isZero();

        // Both commands are committed while the leader's apply thread is held, so one transaction takes them.
        var _ = direct.propose(HOLD);
        held.join();
        CompletableFuture<Long> granted = direct.propose(HOUR);
        CompletableFuture<Long> failing = direct.propose(FAIL);
        try {
            await().until(() ->
                    followers.stream().anyMatch(node -> node.terminated().isDone()));
            await().until(() ->
                    leader.metrics().log().writtenEntries() >= leader.status().lastIndex());
        } finally {
            released.complete(null);
        }

        assertThatThrownBy(failing::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(granted::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(live::join).hasCauseInstanceOf(NodeStoppedException.class);
        List.of(1L, 2L, 3L).forEach(cluster::kill);
    }

    private long advancePast(long millis) {
        long deadline = client.propose(millis).join();
        awaitLive(0);
        return deadline;
    }

    private void awaitLive(long leases) {
        await().until(() -> client.read("live").join() == leases);
    }

    /** A node that had lost the time would store another deadline for the new lease. */
    private void assertAllNodesAreAt(long passed, long distant) {
        assertThat(client.read("ended").join()).isGreaterThanOrEqualTo(passed);
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.inspect(id, TimedStateMachine::nextDeadline)).isEqualTo(distant);
        }
        long next = client.propose(HOUR / 2).join();
        assertThat(next).isGreaterThanOrEqualTo(passed + HOUR / 2);
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.inspect(id, TimedStateMachine::nextDeadline)).isEqualTo(next);
        }
    }

    private static CompletableFuture<Long> watch(RaftNode node, String query, long known) {
        return node.awaitChange(query.getBytes(UTF_8), Codec.int64().encode(known), Duration.ofMinutes(1))
                .thenApply(Codec.int64()::decode);
    }
}
