package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.directory.StoredIdentity;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.snapshot.Snapshots;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;

/**
 * A single-group store that is locked and recovered. Its methods are the writes that involve both the log and the hard
 * state.
 *
 * @param state the state that recovery found
 * @param open the resources to close, in order
 */
public record OpenStore(
        StoredState state,
        Recovery recovery,
        StoredIdentity identity,
        HardStateFile hardState,
        CommitFile commits,
        StoredLog log,
        Snapshots snapshots,
        Scrubber scrubber,
        FileWatch watch,
        Deque<Closeable> open)
        implements Closeable {

    /** Whether the store has no entries and no snapshot, and has lost none. */
    public boolean isEmpty() {
        return log.lastIndex() == 0
                && snapshots.newest().isEmpty()
                && state.promised().index() == 0;
    }

    public void replaceInitialMembership(Membership membership) throws IOException {
        watch.check(); // check first: the directory may have been replaced by another store's
        identity.replaceInitialMembership(membership);
    }

    public void writeHardState(HardState next) throws IOException {
        if (!next.equals(hardState.state())) {
            hardState.write(next, log.synced());
        }
    }

    public CommitRecord commitRecord() {
        return commits.get(CommitFile.ONLY_GROUP, state.identity().storeId());
    }

    public void writeCommitRecord(CommitRecord record) throws IOException {
        commits.put(CommitFile.ONLY_GROUP, state.identity().storeId(), record);
        commits.sync(CommitFile.ONLY_GROUP);
    }

    /** Writes the repair marker, unless it already records a position that is as up-to-date. */
    public void beginRepair(Disk disk, LogPosition promised) throws IOException {
        watch.check(); // check first: the directory may have been replaced by another store's
        if (RepairMarker.read(disk, state.identity(), hardState.state().currentTerm())
                .filter(earlier -> earlier.promised().isAtLeastAsUpToDateAs(promised))
                .isEmpty()) {
            new RepairMarker(promised, RepairMarker.Phase.WRITABLE).write(disk, state.identity());
        }
    }

    public void append(EntryRun run) throws IOException {
        log.append(run, hardState.version());
    }

    public boolean hasRoom() throws IOException {
        return log.hasRoom(hardState.version());
    }

    /** The size of the recycled segments. Any thread may call it. */
    public long spareBytes() {
        return log.spareBytes();
    }

    public void install(LogPosition snapshot) throws IOException {
        log.install(snapshot, hardState.version());
    }

    /** Durably records a clean shutdown, in both the log and the hard state. */
    public void markClosed() throws IOException {
        log.markClosed(hardState.version());
        hardState.recordLogEndOnClose(log.synced());
    }

    /** Closes the files and releases the lock. Writes nothing. */
    @Override
    public void close() throws IOException {
        Closing.all(new ArrayList<>(open));
        open.clear();
    }
}
