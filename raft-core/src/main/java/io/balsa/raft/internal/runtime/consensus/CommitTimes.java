package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import java.util.concurrent.TimeUnit;

/** Samples how long a leader's writes, commits and heartbeat rounds take, one of each at a time. Consensus thread only. */
final class CommitTimes {
    /** A round trip may take this long even on one machine, because several threads must wake up. */
    private static final long NEARBY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How many more samples must contradict {@link #followersAreDistant} than confirm it, before it changes. */
    private static final int EVIDENCE = 8;

    /** With each sample, the shortest round trip may grow by itself divided by this, so that it follows a change of the network. */
    private static final int MEMORY = 256;

    private long writeNanos;
    private long timedWrite; // the number of the Ready whose write is being timed; 0 if none
    private long writeSinceNanos;
    private long commitNanos;
    private long timedIndex; // 0 if no entry is being timed
    private long commitSinceNanos;
    private long roundTripNanos; // the shortest recent one to a quorum, because load lengthens the others; 0 if unknown
    private long lastRound;
    private long timedRound; // 0 if no round is being timed
    private long roundSinceNanos;
    private boolean distant;
    private int contradictions;

    /** The Ready with this number is being written. */
    void onWrite(long number, long nowNanos) {
        if (timedWrite == 0) {
            timedWrite = number;
            writeSinceNanos = nowNanos;
        }
    }

    /** Readies up to this number are durable. */
    void onPersisted(long number, long nowNanos) {
        if (timedWrite > 0 && timedWrite <= number) {
            timedWrite = 0;
            writeNanos = nowNanos - writeSinceNanos;
        }
    }

    void onAppend(long index, long nowNanos) {
        if (timedIndex == 0) {
            timedIndex = index;
            commitSinceNanos = nowNanos;
        }
    }

    void onCommitIndex(long index, long nowNanos) {
        if (timedIndex == 0 || index < timedIndex) {
            return;
        }
        timedIndex = 0;
        commitNanos = nowNanos - commitSinceNanos;
        boolean looksDistant = roundTripNanos > Math.max(NEARBY_NANOS, writeNanos / 2);
        contradictions = looksDistant == distant ? Math.max(0, contradictions - 1) : contradictions + 1;
        if (contradictions == EVIDENCE) {
            distant = looksDistant;
            contradictions = 0;
        }
    }

    /** Times heartbeat rounds, which begin and end in full cycles. */
    void afterFullCycle(RaftCore core, long nowNanos) {
        if (core.role() != RaftRole.LEADER) {
            timedRound = 0;
            lastRound = 0;
            return;
        }
        if (timedRound == 0 && core.heartbeatRound() != lastRound) {
            timedRound = core.heartbeatRound();
            roundSinceNanos = nowNanos;
        }
        lastRound = core.heartbeatRound();
        if (timedRound != 0 && core.hasLedAfter(timedRound - 1)) {
            timedRound = 0;
            long nanos = nowNanos - roundSinceNanos;
            roundTripNanos = roundTripNanos == 0 ? nanos : Math.min(nanos, roundTripNanos + roundTripNanos / MEMORY);
        }
    }

    long writeNanos() {
        return writeNanos;
    }

    long commitNanos() {
        return commitNanos;
    }

    /** Whether the round trip is so long that one batch at a time would leave the disks idle. */
    boolean followersAreDistant() {
        return distant;
    }
}
