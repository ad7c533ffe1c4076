package io.balsa.raft.testkit.oracle;

import io.balsa.raft.RaftConfig;

/**
 * The configured time limits, in nanoseconds.
 *
 * @param timeout the minimum election timeout
 * @param checkQuorum whether servers in contact with a leader ignore candidates
 * @param lease the duration of a lease from the sending of its heartbeat; 0 without leases
 * @param sync how long a write may wait before the disk counts as slow
 */
record Limits(long timeout, boolean checkQuorum, long lease, long sync) {

    static Limits of(RaftConfig config) {
        long timeout = config.electionTimeout().toNanos();
        return new Limits(
                timeout,
                config.checkQuorum(),
                config.leaseReads() ? (long) (timeout * (1 - config.maxClockDrift())) : 0,
                config.maxSyncDelay().toNanos());
    }
}
