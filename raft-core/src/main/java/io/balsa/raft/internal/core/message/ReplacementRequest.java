package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;

/**
 * Asks any peer for a snapshot that can replace the sender's corrupt one. The reply is an empty {@link SnapshotChunk} that offers a
 * snapshot at the same or a later index. A peer that has none yet does not reply.
 */
public record ReplacementRequest(long term, NodeId from, NodeId to, SnapshotInfo corrupt) implements NodeMessage {}
