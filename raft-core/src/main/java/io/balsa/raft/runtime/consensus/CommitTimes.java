package io.balsa.raft.runtime.consensus;

import java.util.concurrent.TimeUnit;

/** Samples how long a leader's writes and commits take, one of each at a time. Consensus thread only. */
final class CommitTimes {
    /** A commit may outlast the local write by this much even on one machine, because several threads must wake up. */
    private static final long NEARBY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How many more samples must contradict {@link #followersAreDistant} than confirm it, before it changes. */
    private static final int EVIDENCE = 8;

    private long writeNanos;
    private long timedWrite; // the number of the Ready whose write is being timed; 0 if none
    private long writeSinceNanos;
    private long commitNanos;
    private long timedIndex; // 0 if no entry is being timed
    private long commitSinceNanos;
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
        boolean looksDistant = commitNanos - writeNanos > Math.max(NEARBY_NANOS, writeNanos / 2);
        contradictions = looksDistant == distant ? Math.max(0, contradictions - 1) : contradictions + 1;
        if (contradictions == EVIDENCE) {
            distant = looksDistant;
            contradictions = 0;
        }
    }

    long writeNanos() {
        return writeNanos;
    }

    long commitNanos() {
        return commitNanos;
    }

    /** Whether commits usually take much longer than the local write, so that one batch at a time would leave the disks idle. */
    boolean followersAreDistant() {
        return distant;
    }
}
