package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.testkit.coverage.ReadEvent;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An episode in which lease reads use the lease that a leader has published, and so skip its core. */
final class LeaseEpisode {

    private static final long READ_INTERVAL_NANOS = ELECTION_TIMEOUT / 40;

    private final HostCluster cluster;
    private final Draws draws;

    LeaseEpisode(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.readerDraws;
    }

    /** Runs the parts without a rest between them, because waiting for quiescence takes longest. */
    void run() {
        readSteadily();
        pauseAfterCommit();
        pauseAfterTimeoutNow();
    }

    /** A group that serves lease reads is not idle, although most of them skip its core. Quiescence would end its lease (G2). */
    private void readSteadily() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedReplica leader = leaderWithLease(group);
        for (long end = cluster.world.nowNanos() + 2 * ELECTION_TIMEOUT; cluster.world.nowNanos() < end; ) {
            leader.reader.readOnLease();
            if (cluster.advanceUntil(READ_INTERVAL_NANOS, () -> leader.isQuiescent() && leads(leader))) {
                throw new Violation("G2", leader + " quiesces while it serves lease reads");
            }
        }
    }

    /** The followers can show a command to readers, while its leader has not told its own apply agent of the commit (R3). */
    private void pauseAfterCommit() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedReplica leader = leaderWithLease(group);
        CompletableFuture<Void> pause = leader.commitBlockingPoint.blockDuring(() -> {
            ReadEvent.PAUSE_AFTER_COMMIT.countIn(cluster.coverage);
            readFor(leader, draws.logUniform(ELECTION_TIMEOUT / 100, ELECTION_TIMEOUT / 4));
        });
        // A commit alone causes no message, so the commands must overlap.
        for (int i = 0; i < 40 && !pause.isDone(); i++) {
            leader.reader.readOnLease();
            group.startWrite(leader, Long.BYTES);
            cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 5_000, ELECTION_TIMEOUT / 200));
        }
        end(leader.commitBlockingPoint, pause);
    }

    /** The successor commits a command, while the old leader hears nothing and its lease has not expired (R3). */
    private void pauseAfterTimeoutNow() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedReplica leader = leaderWithLease(group);
        List<SimulatedHost> others = group.without(leader.host);
        CompletableFuture<Void> pause = leader.timeoutNowBlockingPoint.blockDuring(() -> {
            ReadEvent.PAUSE_AFTER_TIMEOUT_NOW.countIn(cluster.coverage);
            cluster.advance(ELECTION_TIMEOUT / 5);
            group.leaderOn(others).ifPresent(group::startWrite);
            readFor(leader, draws.between(ELECTION_TIMEOUT / 10, ELECTION_TIMEOUT));
        });
        leader.reader.readOnLease();
        var _ = leader.node.transferLeadership(others.get(draws.nextInt(others.size())).number);
        cluster.advanceUntil(ELECTION_TIMEOUT, pause::isDone);
        end(leader.timeoutNowBlockingPoint, pause);
    }

    /** A leader that found its database corrupt may have given way before it reached the point. */
    private static void end(BlockingPoint point, CompletableFuture<Void> pause) {
        point.disarm();
        pause.getNow(null); // rethrows a violation
    }

    private SimulatedReplica leaderWithLease(SimulatedGroup group) {
        SimulatedReplica leader = group.awaitLeader(group.hosts);
        readFor(leader, draws.between(ELECTION_TIMEOUT / 10, ELECTION_TIMEOUT / 2));
        return leader;
    }

    private void readFor(SimulatedReplica replica, long nanos) {
        for (long end = cluster.world.nowNanos() + nanos; cluster.world.nowNanos() < end; ) {
            replica.reader.readOnLease();
            cluster.advance(READ_INTERVAL_NANOS);
        }
    }

    private static boolean leads(SimulatedReplica replica) {
        return replica.node.status().isLeader();
    }
}
