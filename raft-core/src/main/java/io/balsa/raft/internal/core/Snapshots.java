package io.balsa.raft.internal.core;

import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The snapshot handling that all roles share: storing and installing received snapshots, and compacting the log. */
final class Snapshots {

    private final RaftLog log;
    private long trailingEntries;
    private @Nullable ChunkQueue chunks; // null unless a chunk is waiting or being stored
    private long floorIndex; // of a witness; not even an urgent compaction passes it
    private long urgentIndex; // compact up to here as soon as possible

    Snapshots(RaftLog log, long trailingEntries, long floorIndex) {
        this.log = log;
        this.floorIndex = floorIndex;
        this.trailingEntries = trailingEntries;
    }

    /**
     * Stores a chunk, or drops it if the queue exceeds the window. The leader resends a dropped chunk. Chunks are also
     * dropped during an installation: on a stalled disk, newer snapshots could displace the one that is waiting to be
     * installed.
     */
    void store(InstallSnapshot received, int windowBytes) {
        if (chunks != null) {
            chunks.offer(received, windowBytes);
        } else if (!log.isInstalling()) {
            chunks = new ChunkQueue(received);
        }
    }

    void onChunkStored() {
        if (chunks != null) {
            chunks.onStored();
            chunks = chunks.hasNext() ? chunks : null;
        }
    }

    /** Handles a complete snapshot. Its entries are committed, regardless of its sender and the current leader. */
    void onReceived(SnapshotInfo snapshot) {
        chunks = null;
        log.compareWithCommitted(snapshot.last());
        if (snapshot.index() > log.commitIndex() && !log.contains(snapshot.last())) {
            log.install(snapshot);
        } else {
            log.commitTo(snapshot.index());
            log.snapshotStored(snapshot);
        }
    }

    void onTaken(Input.SnapshotTaken input) {
        trailingEntries = input.trailingEntries();
        urgentIndex = Math.max(urgentIndex, input.urgentIndex());
        log.snapshotTaken(input.snapshot());
    }

    /**
     * Compacts the entries that a snapshot covers. The trailing ones are kept for followers, unless compaction is
     * urgent.
     */
    void compact(Role role) {
        long compactIndex =
                Math.max(log.restorableIndex() - trailingEntries, Math.min(log.restorableIndex(), urgentIndex));
        if (Math.min(compactIndex, floorIndex) > log.baseIndex()) {
            log.compactTo(role.compactableTo(Math.min(compactIndex, floorIndex)));
        }
    }

    void keepAfter(long index) {
        floorIndex = index;
    }

    /** Makes the next compaction discard the trailing entries too, up to the newest snapshot. */
    void dropTrailing() {
        urgentIndex = Math.max(urgentIndex, log.restorableIndex());
    }

    /** The index up to which compaction is urgent, because the entries are corrupt or their space is needed. */
    long urgentIndex() {
        return urgentIndex;
    }

    boolean hasChunkToStore() {
        return chunks != null && chunks.hasNext();
    }

    /** Takes the snapshot work for the next Ready. */
    SnapshotWork takeWork(long number) {
        Optional<InstallSnapshot> received = chunks == null ? Optional.empty() : chunks.takeNext();
        Optional<SnapshotInfo> install = log.takePendingInstall(number);
        long compactTo = log.takePendingCompaction();
        return received.isEmpty() && install.isEmpty() && compactTo == 0
                ? SnapshotWork.NONE
                : new SnapshotWork(received, install, compactTo);
    }
}
