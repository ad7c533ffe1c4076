package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;

/**
 * Reports how much of a snapshot the follower has, which selects the next chunk. It promises no durability: a complete
 * and installed snapshot is acknowledged with {@link AppendEntriesAccepted}.
 *
 * @param snapshot the position of the snapshot's last entry, or {@link #STALE_TERM}
 * @param received the length of the prefix received so far
 */
public record InstallSnapshotReply(long term, NodeId from, NodeId to, LogPosition snapshot, long received)
        implements Message {

    /** The snapshot position of a reply that rejects the request's term. */
    public static final LogPosition STALE_TERM = LogPosition.ZERO;

    /**
     * Announces that the follower queues this many bytes of chunks while it stores another. The reply names no snapshot, so
     * leaders of earlier releases ignore it.
     */
    public static InstallSnapshotReply announcingWindow(long term, NodeId from, NodeId to, int bytes) {
        return new InstallSnapshotReply(term, from, to, LogPosition.ZERO, bytes);
    }

    /** The window that this reply {@linkplain #announcingWindow announces}; 0 for any other reply. */
    public long windowBytes() {
        return snapshot.equals(LogPosition.ZERO) ? received : 0;
    }
}
