package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;

/**
 * The reply to a {@link ReplacementRequest} or a {@link ChunkRequest}. Unlike an {@link InstallSnapshot}, it may come from any member,
 * and it never changes the receiver's log.
 *
 * @param offset the chunk's byte offset in the snapshot
 * @param data empty in an offer
 */
public record SnapshotChunk(long term, NodeId from, NodeId to, SnapshotInfo snapshot, long offset, SnapshotBytes data)
        implements NodeMessage {

    public SnapshotChunk {
        data.requireChunkOf(snapshot, offset);
    }
}
