package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;

/**
 * The configured time limits, in nanoseconds.
 *
 * @param timeoutNanos the minimum election timeout
 * @param checkQuorum whether servers in contact with a leader ignore candidates
 * @param leaseNanos the duration of a lease from the sending of its heartbeat; 0 without leases
 * @param maxSyncNanos how long the disk may complete none of its pending writes before it counts as slow
 */
record TimeLimits(long timeoutNanos, boolean checkQuorum, long leaseNanos, long maxSyncNanos) {

    static TimeLimits of(RaftConfig config) {
        long timeoutNanos = config.electionTimeout().toNanos();
        return new TimeLimits(
                timeoutNanos,
                config.checkQuorum(),
                config.leaseReads() ? (long) (timeoutNanos * (1 - config.maxClockDrift())) : 0,
                config.maxSyncDelay().toNanos());
    }
}
