package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;

/** Asks for the chunk at this byte offset of a snapshot that the receiver has offered. The reply is a {@link SnapshotChunk}. */
public record ChunkRequest(long term, NodeId from, NodeId to, SnapshotInfo snapshot, long offset)
        implements NodeMessage {

    public ChunkRequest {
        if (offset < 0 || offset >= snapshot.sizeBytes()) {
            throw new IllegalArgumentException("the " + snapshot + " has no chunk at " + offset);
        }
    }
}
