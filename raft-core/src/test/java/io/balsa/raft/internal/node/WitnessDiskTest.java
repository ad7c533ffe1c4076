package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A witness that is short of space stops the commands that it would have to keep, and no others. */
class WitnessDiskTest {

    private static final int WINDOW_COMMANDS = 8;
    private static final String COMMAND = "x".repeat(512);
    private static final long LITTLE_SPACE = 100 << 20;

    @AutoClose
    private WitnessCluster cluster;

    private long witness;
    private long leader;
    private long follower;

    private void start(int size, SnapshotConfig.Builder snapshots) {
        RaftConfig config = SteppedNode.config()
                .preVote(true)
                .maxCommandBytes(1024)
                .maxBatchBytes(1024)
                .maxInflightBytes((long) WINDOW_COMMANDS * COMMAND.length())
                .snapshots(snapshots.everyEntries(10).build())
                .build();
        witness = size;
        cluster = new WitnessCluster(config, size, witness);
        leader = cluster.leader();
        follower = leader == 1 ? 2 : 1;
    }

    private void startWithShortWitness(int size) {
        start(size, SnapshotConfig.builder().trailingEntries(2));
        cluster.witnessFreeBytes = LITTLE_SPACE;
        cluster.advance(1);
    }

    /** The node still replies to heartbeats. */
    private void starve(long id) {
        cluster.stepped.loses = message -> message.to().value() == id && carriesData(message);
    }

    private static boolean carriesData(Message message) {
        return message instanceof AppendEntries || message instanceof InstallSnapshot;
    }

    private CompletableFuture<?> write() {
        return cluster.ended(cluster.stepped.propose(leader, COMMAND));
    }

    private void writeTenWindows() {
        for (int i = 0; i < 10 * WINDOW_COMMANDS; i++) {
            assertThat(cluster.stepped.propose(leader, COMMAND)).isCompleted();
        }
    }

    private void assertWitnessDropsItsLog() {
        cluster.advance(4);
        assertThat(cluster.firstLogIndex(witness))
                .isGreaterThan(cluster.node(leader).status().lastIndex());
    }

    @Test
    void aReplicaThatRepliesButStoresNothingStopsCommandsWithinTwoWindows() {
        startWithShortWitness(3);
        starve(follower);

        int accepted = 0;
        while (accepted < 100 && !write().isCompletedExceptionally()) {
            accepted++;
        }

        assertThat(accepted).isBetween(WINDOW_COMMANDS - 1, 2 * WINDOW_COMMANDS);
        assertRefused(write(), Reason.DISK_FULL);
        assertThat(cluster.ended(cluster.node(leader).read(ReadPolicy.LINEARIZABLE, () -> 1)))
                .isCompletedWithValue(1);
    }

    @Test
    @Tag("long")
    void healthNamesTheAwaitedReplicaOnlyWhileCommandsAreRefused() {
        startWithShortWitness(3);
        assertThat(cluster.problems(leader, Kind.PEER_LAGS)).noneMatch(problem -> problem.contains("refusing"));
        starve(follower);
        for (int i = 0; i <= 2 * WINDOW_COMMANDS; i++) {
            var _ = write();
        }

        assertRefused(write(), Reason.DISK_FULL);
        assertThat(cluster.problems(leader, Kind.PEER_LAGS))
                .anyMatch(problem -> problem.contains("refusing commands now, and waits for node " + follower));
        cluster.stepped.loses = message -> false;
        cluster.advance(10);

        assertThat(write()).isCompleted();
        assertThat(cluster.problems(leader, Kind.PEER_LAGS)).noneMatch(problem -> problem.contains("refusing"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void commandsResumeOnlyOnceAReplicaHasItsSnapshot(boolean leaderRestarts) {
        start(3, SnapshotConfig.builder().trailingEntries(2));
        cluster.stepped.stop(follower);
        writeTenWindows();
        cluster.witnessFreeBytes = LITTLE_SPACE;
        cluster.stepped.loses = InstallSnapshot.class::isInstance;
        cluster.stepped.start(follower);
        if (leaderRestarts) {
            cluster.stepped.stop(leader);
            cluster.stepped.start(leader);
            assertThat(cluster.leader()).isEqualTo(leader);
        }
        cluster.advance(1);

        assertRefused(write(), Reason.DISK_FULL);
        cluster.stepped.loses = message -> false;
        cluster.advance(10);

        assertThat(write()).isCompleted();
        assertWitnessDropsItsLog();
    }

    @Test
    void aDemotedReplicaThatStillRepliesDoesNotHoldTheLog() {
        startWithShortWitness(3);
        starve(follower);
        cluster.write(5);

        assertThat(cluster.ended(cluster.node(leader).membership().demote(follower)))
                .isCompleted();

        assertWitnessDropsItsLog();
    }

    @Test
    @Tag("long")
    void aWitnessThatNoQuorumNeedsDropsItsLogAndStopsNothing() {
        startWithShortWitness(5);
        cluster.stepped.stop(follower);
        cluster.advance(12);

        writeTenWindows();

        assertWitnessDropsItsLog();
    }

    @Test
    void aWitnessWithSpaceKeepsItsLogAlthoughNoQuorumNeedsIt() {
        start(5, SnapshotConfig.builder().trailingEntries(2));
        long stored = cluster.node(follower).status().lastIndex();
        cluster.stepped.stop(follower);

        writeTenWindows();
        cluster.advance(4);

        assertThat(cluster.firstLogIndex(witness)).isLessThanOrEqualTo(stored + 1);
    }

    @Test
    void aSmallWitnessDelaysNoCommandOfAHealthyGroup() {
        startWithShortWitness(3);

        writeTenWindows();

        assertWitnessDropsItsLog();
    }

    @Test
    void aSmallWitnessThatIsItselfBehindDelaysNoCommand() {
        startWithShortWitness(3);
        starve(witness);

        writeTenWindows();

        assertThat(cluster.node(witness).status().lastIndex()).isLessThan(WINDOW_COMMANDS);
    }

    @Test
    @Tag("long")
    void aSlowReplicaBesideASmallWitnessSetsThePaceAndFailsNoCommand() {
        start(3, SnapshotConfig.builder());
        cluster.witnessFreeBytes = LITTLE_SPACE;
        cluster.advance(1);
        starve(follower);
        List<CompletableFuture<?>> commands = new ArrayList<>();

        for (int round = 0; round < 20; round++) {
            while (commands.stream().filter(command -> !command.isDone()).count() < 4 * WINDOW_COMMANDS) {
                commands.add(cluster.stepped.propose(leader, COMMAND));
                assertThat(commands.size()).isLessThan(2000);
            }
            cluster.stepped.advance(Duration.ofMillis(500));
            deliverToFollowerOnce();
        }

        assertThat(commands).noneMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(commands).filteredOn(CompletableFuture::isDone).hasSizeGreaterThan(10 * WINDOW_COMMANDS);
    }

    private void deliverToFollowerOnce() {
        var delayed = List.copyOf(cluster.stepped.lost);
        cluster.stepped.lost.clear();
        delayed.forEach(cluster.stepped::deliver);
        cluster.stepped.settle();
    }

    @Test
    void aRestartedWitnessDropsItsLogOnceTheReplicaIsBack() {
        start(3, SnapshotConfig.builder());
        cluster.stepped.stop(follower);
        writeTenWindows();
        cluster.stepped.stop(witness);
        cluster.stepped.start(witness);
        cluster.advance(4);
        assertThat(cluster.firstLogIndex(witness)).isLessThan(WINDOW_COMMANDS);

        cluster.stepped.start(follower);
        cluster.advance(4);

        assertThat(cluster.firstLogIndex(witness)).isGreaterThan(8 * WINDOW_COMMANDS);
    }
}
