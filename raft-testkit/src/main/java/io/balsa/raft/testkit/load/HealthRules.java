package io.balsa.raft.testkit.load;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.load.LoadedGroup.Replica;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Compares one replica's health with what its clients see (O1).
 *
 * <p>Each poll that finds the replica ready is a claim that it answers reads, and each that finds a leader without a problem is a claim
 * that it acknowledges writes. A request that succeeds confirms the claims made until it was sent. Unconfirmed claims add up, so health
 * that flaps does not pass. They lapse when the replica loses its leader, which it could not foresee.
 */
final class HealthRules {

    /** Added to the silence threshold, for clock drift, the replica's own sampling and the round trip of a request. */
    private static final int GRACE_TIMEOUTS = 3;

    private final Replica replica;
    private final Coverage coverage;
    private final long pollNanos;
    private final long boundNanos;
    private final Deque<Long> readClaims = new ArrayDeque<>();
    private final Deque<Long> writeClaims = new ArrayDeque<>();
    private long term;
    private long progress;
    private long lastReadNanos;
    private long lastWriteNanos;

    HealthRules(Replica replica, RaftConfig config, long pollNanos, long nowNanos, Coverage coverage) {
        this.replica = replica;
        this.coverage = coverage;
        this.pollNanos = pollNanos;
        boundNanos = config.silenceThreshold().toNanos()
                + GRACE_TIMEOUTS * config.electionTimeout().toNanos();
        lastReadNanos = nowNanos;
        lastWriteNanos = nowNanos;
    }

    void onRead(long sentNanos) {
        lastReadNanos = Math.max(lastReadNanos, sentNanos);
        readClaims.removeIf(claimed -> claimed <= sentNanos);
    }

    void onWritten(long sentNanos) {
        lastWriteNanos = Math.max(lastWriteNanos, sentNanos);
        writeClaims.removeIf(claimed -> claimed <= sentNanos);
    }

    void poll(long nowNanos) {
        RaftHealth health = replica.node().health();
        RaftStatus status = replica.node().status();
        if (status.term() != term || status.leader().isEmpty()) {
            term = status.term();
            readClaims.clear();
            writeClaims.clear();
        }
        // Load delays all nodes alike, so a leader that says how far behind it is stays ready for as long as it applies
        // entries. A standalone node's database shows that in its applied index only after a transaction, which may be
        // long.
        long applied = status.appliedIndex() + replica.process().slowCommands();
        if (status.isLeader() && health.has(RaftHealth.Kind.BEHIND) && applied > progress) {
            readClaims.clear();
        }
        progress = applied;
        if (health.ready()) {
            claim(readClaims, nowNanos, "was ready, but answered none of the reads");
        } else if (nowNanos - lastReadNanos > boundNanos && health.has(RaftHealth.Kind.BEHIND)) {
            coverage.count(Counter.LAG_REPORTED);
        }
        if (!status.isLeader()) {
            onWritten(nowNanos); // clients write to the leader
        } else if (health.problems().isEmpty()) {
            claim(writeClaims, nowNanos, "led without a problem, but acknowledged none of the writes");
        } else if (nowNanos - lastWriteNanos > boundNanos) {
            coverage.count(Counter.WAITING_WRITES_REPORTED);
        }
    }

    private void claim(Deque<Long> claims, long nowNanos, String otherwise) {
        claims.add(nowNanos);
        if (claims.size() * pollNanos > boundNanos) {
            throw new Violation(
                    "O1",
                    "for " + boundNanos / 1e9 + " s " + replica.process() + " " + otherwise + " sent since "
                            + claims.element() / 1e9 + " s; " + this);
        }
    }

    @Override
    public String toString() {
        RaftStatus status = replica.node().status();
        return status.role() + " in term " + status.term() + ", applied " + status.appliedIndex() + " of "
                + status.commitIndex() + " committed, "
                + replica.node().health().problems();
    }
}
