package io.balsa.raft.internal.core;

/**
 * The settings of features beyond replication. Times are in nanoseconds and sizes in bytes. The caller validates them.
 *
 * @param leaseNanos the length of a leader's lease, counted from the sending of a heartbeat round that a quorum
 *     confirms. It is an election timeout minus the allowed clock drift; 0 disables leases (section 6.4.1)
 * @param maxSyncNanos how long the disk may complete none of its pending writes before a leader steps down
 * @param silenceNanos how long a peer may be silent before it is reported
 * @param catchUpNanos how long a new voter may take to catch up
 * @param trailingEntries how many entries covered by a snapshot to keep for lagging followers, until
 *     {@link Input.SnapshotTaken} sets another number
 * @param chunkBytes the maximum size of a snapshot chunk
 * @param snapshotBytesPerSecond the snapshot transfer rate per follower; 0 for no limit
 * @param hosted whether the server shares a host with other groups. It then campaigns only when the host allows it, and
 *     caches no committed entries
 * @param snapshotWindowBytes the limit on the chunks in flight to a follower, and on those that a follower queues; 0 for
 *     one chunk at a time
 * @param oversizedBytes the size above which a run counts toward no limit on bytes. Only a few such runs are held at a time
 */
public record CoreOptions(
        long leaseNanos,
        long maxSyncNanos,
        long silenceNanos,
        long catchUpNanos,
        long trailingEntries,
        int chunkBytes,
        long snapshotBytesPerSecond,
        boolean hosted,
        int snapshotWindowBytes,
        int oversizedBytes) {

    /** The options of a standalone server that transfers one chunk at a time. */
    public CoreOptions(
            long leaseNanos,
            long maxSyncNanos,
            long silenceNanos,
            long catchUpNanos,
            long trailingEntries,
            int chunkBytes,
            long snapshotBytesPerSecond) {
        this(
                leaseNanos,
                maxSyncNanos,
                silenceNanos,
                catchUpNanos,
                trailingEntries,
                chunkBytes,
                snapshotBytesPerSecond,
                false,
                0,
                Integer.MAX_VALUE);
    }

    /** No leases, and no limit on sync time, silence or the snapshot transfer rate. */
    public static final CoreOptions DEFAULT = new CoreOptions(
            /* leaseNanos= */ 0,
            /* maxSyncNanos= */ Long.MAX_VALUE / 4,
            /* silenceNanos= */ Long.MAX_VALUE / 4,
            /* catchUpNanos= */ 300_000_000_000L,
            /* trailingEntries= */ 0,
            /* chunkBytes= */ 1 << 20,
            /* snapshotBytesPerSecond= */ 0);

    /**
     * How long a candidate may wait for slow votes: its own vote and then a voter's may each queue behind another write. It is 0 if
     * writes have no time limit, and elections then take no account of slow disks.
     */
    long voteWaitNanos() {
        return maxSyncNanos == DEFAULT.maxSyncNanos ? 0 : 4 * maxSyncNanos;
    }
}
