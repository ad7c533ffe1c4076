package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;

/**
 * The snapshot work of a {@link Ready}.
 *
 * @param chunk a chunk of a leader's snapshot to store, one at a time. The reply is {@link Input.ChunkStored}, or
 *     {@link Input.SnapshotReceived} once the whole snapshot is durable
 * @param install a received snapshot that replaces the log. Write it before the entries of the same Ready, sync it with
 *     them, and restore the state machine from it
 * @param compactTo the index to compact the log to after writing the entries; 0 if unchanged
 */
public record SnapshotWork(Optional<InstallSnapshot> chunk, Optional<SnapshotInfo> install, long compactTo) {

    /** No work. */
    public static final SnapshotWork NONE = new SnapshotWork(Optional.empty(), Optional.empty(), 0);
}
