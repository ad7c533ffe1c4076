package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;

/** A request to read data from the storage for a follower. Each follower has at most one load outstanding. */
public sealed interface Load {

    /** The follower that needs the data. */
    NodeId follower();

    /**
     * Entries that are no longer cached. The runtime reads them and replies with {@link Input.Loaded}.
     *
     * @param fromIndex the first index to read
     * @param toIndex the last index to read; all entries up to it are durable
     * @param maxBytes the size limit; at least one entry is read
     */
    record Entries(NodeId follower, long fromIndex, long toIndex, int maxBytes) implements Load {}

    /** A byte range of a snapshot. The runtime reads it and replies with {@link Input.ChunkLoaded}. */
    record Chunk(NodeId follower, SnapshotInfo snapshot, long offset, int length) implements Load {}
}
