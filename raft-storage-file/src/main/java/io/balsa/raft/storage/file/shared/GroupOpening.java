package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.OpenRequest;
import io.balsa.raft.storage.file.io.Corruption;
import io.balsa.raft.storage.file.io.Obsolete;
import io.balsa.raft.storage.file.snapshot.SnapshotRecovery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Opens one group: reconciles its log with its snapshots, and repairs corruption. If nothing has to change, it does not
 * sync.
 */
final class GroupOpening {

    private final SharedStore store;
    private final GroupIndex index;
    private final int id;
    private final Disk directory;
    private final OpenRequest request;
    private SnapshotRecovery snapshots;

    GroupOpening(SharedStore store, GroupIndex index, Disk directory, OpenRequest request) throws IOException {
        this.store = store;
        this.index = index;
        this.request = request;
        id = index.id();
        this.directory = directory;
        // Reads the membership entries only to mark those that are corrupt.
        index.log().memberships(store.segments, index::markCorrupt);
        // A durable state machine resumes from its own data at resumeIndex, so it may not need the snapshot.
        boolean canResume =
                index.lastIndex() >= request.resumeIndex() && index.corrupt().isEmpty() && !isRepairing();
        snapshots = store.directories.findSnapshots(entry(), canResume ? request.resumeIndex() : 0);
    }

    StoredState recover() throws IOException {
        if (!store.writer.isSynced(index.lastOffset())) {
            store.writer.sync();
        }
        if (snapshotPosition().index() > entry().syncedSnapshot()) {
            directory.syncDirectory();
        }
        if (entry().syncedSnapshot() == CatalogEntry.DISCARDING) {
            discard();
        }
        repair();
        LogPosition snapshotPosition = snapshotPosition();
        if (!index.has(snapshotPosition)) {
            index.update(entry -> entry.withTermAtLeast(snapshotPosition.term()).restartedAfter(snapshotPosition));
        }
        if (snapshots.newest().isPresent()
                && request.discardedStore()
                        .equals(OptionalLong.of(
                                entry().identityFile().identity().storeId()))
                && !isSoleVoter()) {
            discard();
        }
        if (snapshotPosition().index() < entry().syncedSnapshot()) {
            index.update(entry -> entry.withSyncedSnapshot(0));
        }
        if (!isRepairing() && !entry().promised().equals(LogPosition.ZERO)) {
            store.catalog.update(id, entry -> entry.withPromised(LogPosition.ZERO));
        }
        store.catalog.commit(index.catalogVersion());
        deleteObsolete();
        return state();
    }

    List<LogPosition> published() {
        return snapshots.published();
    }

    /**
     * Repairs corruption. If no snapshot covers the entries before the log's start, drops the whole log. Otherwise, if
     * a corrupt run was found since the host started, truncates the log at the first corrupt run.
     */
    private void repair() throws IOException {
        if (index.corrupt().isPresent() && index.has(snapshotPosition())) {
            index.compact(snapshotPosition().index());
        }
        Optional<CorruptionException> corruption = missingSnapshot(
                        directory, index.baseIndex(), snapshots.newest(), snapshots.corruption())
                .or(() -> index.corrupt().map(run -> run.corruption(store.context.disk(), id)));
        if (corruption.isPresent()) {
            if (!store.context.settings().repairFromPeers() || isSoleVoter()) {
                throw corruption.get();
            }
            store.report("group " + id + ": " + corruption.get().finding());
            snapshots = store.directories.findSnapshots(entry(), 0);
            if (snapshotPosition().index() < index.baseIndex()) {
                LogPosition last = index.log().last();
                index.update(entry -> entry.withPromisedAtLeast(last).restartedAfter(LogPosition.ZERO));
            } else {
                index.truncateCorrupt(firstUnreadable());
            }
        } else {
            snapshots.corruption().forEach(corrupt -> store.report("group " + id + ": " + corrupt.finding()));
        }
    }

    /** The corruption to report if no intact snapshot covers the entries before the log's start. */
    static Optional<CorruptionException> missingSnapshot(
            Disk directory, long baseIndex, Optional<SnapshotInfo> newest, List<CorruptionException> corrupt) {
        if (newest.map(SnapshotInfo::index).orElse(0L) >= baseIndex) {
            return Optional.empty();
        }
        Optional<CorruptionException> first = corrupt.stream().findFirst();
        return Optional.of(Corruption.of(
                directory,
                first.map(CorruptionException::file).orElse("snapshot-*.snap"),
                first.map(CorruptionException::offset).orElse(0L),
                baseIndex,
                first.map(CorruptionException::problem).orElse("a file is missing") + "; the log begins after entry "
                        + baseIndex + ", and no intact snapshot covers that entry"));
    }

    /**
     * Returns the first log index that cannot be read. This needs a search, because {@link GroupIndex} records only the
     * corrupt run with the highest index.
     */
    private long firstUnreadable() {
        long known = index.corrupt().map(WalRun::first).orElseGet(index::lastIndex);
        long next = index.baseIndex() + 1;
        while (next < known) {
            WalRun run = index.find(next).orElseThrow();
            if (store.read(run).isPresent()) {
                next = run.last() + 1;
            } else if (index.markCorrupt(run)) { // otherwise WalCollector has just moved the run
                break;
            }
        }
        return next;
    }

    /**
     * Discards the log and the snapshots. The catalog records the decision first, so the next opening finishes the job
     * after a crash.
     */
    private void discard() throws IOException {
        LogPosition last = index.log().last();
        store.catalog.commit(index.update(entry -> entry.withPromisedAtLeast(last)
                .restartedAfter(LogPosition.ZERO)
                .withSyncedSnapshot(CatalogEntry.DISCARDING)));
        if (store.directories.exists(id)) {
            for (String name : directory.list()) {
                if (FileNames.isSnapshot(name)) {
                    directory.rename(name, name + FileNames.SET_ASIDE);
                }
            }
            directory.syncDirectory();
        }
        snapshots = store.directories.findSnapshots(entry(), 0);
    }

    private void deleteObsolete() throws IOException {
        for (String name : store.directories.list(id)) {
            if (FileNames.isTemporary(name) || (FileNames.isSetAside(name) && !isRepairing())) {
                Obsolete.delete(directory, name);
            }
        }
        snapshots.deleteObsolete(store.context.settings().snapshotsToKeep());
    }

    private StoredState state() throws IOException {
        CatalogEntry entry = entry();
        while (true) {
            ReplayedLog log = index.log();
            List<WalRun> unreadable = new ArrayList<>();
            List<LogEntry> memberships = log.memberships(store.segments, unreadable::add);
            if (unreadable.isEmpty()) {
                return new StoredState(
                        entry.identityFile().identity(),
                        entry.identityFile().initialMembership(),
                        entry.hardState(),
                        log.base(),
                        log.last(),
                        log.termStarts(),
                        memberships,
                        snapshots.newest(),
                        isRepairing() ? entry.promised() : log.last());
            }
            if (index.markCorrupt(unreadable.getFirst())) { // otherwise WalCollector has just moved the run
                throw unreadable.getFirst().corruption(store.context.disk(), id);
            }
        }
    }

    /** The group's current entry in the catalog. */
    private CatalogEntry entry() {
        return store.catalog.entry(id);
    }

    private LogPosition snapshotPosition() {
        return snapshots.newest().map(SnapshotInfo::last).orElse(LogPosition.ZERO);
    }

    /** Whether the log is still behind {@link CatalogEntry#promised}, where it ended before it lost entries. */
    private boolean isRepairing() {
        return !index.log().last().isAtLeastAsUpToDateAs(entry().promised());
    }

    /**
     * Whether this node is the only voter. Always false during a repair, which starts only if there are other voters:
     * the membership entry that names them may be among the lost entries.
     */
    private boolean isSoleVoter() throws IOException {
        return !isRepairing()
                && index.log().isSoleVoter(store.segments, entry().identityFile(), snapshots.newestHeader());
    }
}
