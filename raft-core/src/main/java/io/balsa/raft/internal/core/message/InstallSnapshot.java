package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;

/**
 * A chunk of the leader's snapshot, for a follower that needs compacted entries (figure 5.3). Every chunk carries the
 * snapshot's metadata, so that the follower can handle it in any order or after a restart.
 *
 * @param offset the chunk's byte offset in the snapshot
 * @param data empty only if the snapshot is empty, or to ask how much the follower has
 * @param terms those of the leader's committed log; none without data, or for a follower that does not support library level 5
 */
public record InstallSnapshot(
        long term, NodeId from, NodeId to, SnapshotInfo snapshot, long offset, SnapshotBytes data, TermStarts terms)
        implements Message {

    /** The maximum size of a chunk. */
    public static final int MAX_DATA_BYTES = 4 << 20;

    public InstallSnapshot {
        data.requireChunkOf(snapshot, offset);
    }

    public InstallSnapshot(long term, NodeId from, NodeId to, SnapshotInfo snapshot, long offset, SnapshotBytes data) {
        this(term, from, to, snapshot, offset, data, TermStarts.NONE);
    }
}
