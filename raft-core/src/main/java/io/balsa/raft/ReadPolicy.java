package io.balsa.raft;

/** The consistency level of a read. */
public enum ReadPolicy {
    /**
     * Sees every command that any server acknowledged before the read began. Costs one quorum round of heartbeats,
     * shared by all waiting reads, and no write (ReadIndex, dissertation section 6.4). Works on any server; followers
     * and learners ask the leader.
     */
    LINEARIZABLE,
    /**
     * Like {@link #LINEARIZABLE}, but skips the quorum round while this server holds the
     * {@linkplain RaftConfig#leaseReads leader lease} (section 6.4.1). Safe only if clock drift stays within
     * {@link RaftConfig#maxClockDrift}. The lease is rechecked after the query, so a process pause is harmless. Without
     * a valid lease the read falls back to ReadIndex, so the query may run twice, even if it threw.
     *
     * <p>Unsafe on a machine that can be suspended, or a virtual machine that can be paused: {@link System#nanoTime}
     * may stop with it, so a deposed leader can resume with a lease that still looks valid.
     */
    LEASE,
    /** Sees what this server has applied, and needs no leader. Arbitrarily stale on a partitioned server. */
    LOCAL
}
