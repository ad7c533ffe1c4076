package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.OpenRequest;
import io.balsa.raft.storage.file.directory.Settings;
import io.balsa.raft.storage.file.directory.StoreDirectory;
import io.balsa.raft.storage.file.directory.StoredIdentity;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.Corruption;
import io.balsa.raft.storage.file.snapshot.SnapshotRecovery;
import io.balsa.raft.storage.file.snapshot.Snapshots;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Opens a single-group store. It first reads and verifies everything, and only then repairs and cleans up. */
public final class StoreOpening {

    /**
     * The resume index at which snapshots are verified in full. A durable state machine that resumes at its own index
     * needs no snapshot, so a quick check is enough, unless the log turns out to be too short or corrupt.
     */
    private static final long VERIFY_FULLY = 0;

    private final Disk disk;
    private final Settings settings;
    private final OpenRequest request;
    private final FileWatch watch;
    private final Deque<Closeable> open = new ArrayDeque<>(); // closed in reverse order of opening

    private StoreOpening(Disk disk, Settings settings, OpenRequest request) {
        this.disk = disk;
        this.settings = settings;
        this.request = request;
        this.watch = new FileWatch(disk);
    }

    private record SnapshotOwner(StoredIdentity identity, StoredLog log) implements Snapshots.Owner {

        @Override
        public boolean freeSpace() throws IOException {
            return log.releaseForSnapshot();
        }

        @Override
        public void allowFileSets() throws IOException {
            identity.allowFileSets();
        }
    }

    /** The store's identity, whether this call created the store, and how many temporary files were deleted first. */
    private record FoundIdentity(IdentityFile identity, boolean created, int deletedFiles) {}

    /** Locks and recovers the store on this disk, and creates it if there is none. */
    public static OpenStore open(
            Disk disk, Settings settings, OpenRequest request, NodeIdentity requested, Membership initialMembership)
            throws IOException {
        StoreOpening opening = new StoreOpening(disk, settings, request);
        try {
            disk.createDirectory();
            opening.open.push(StoreDirectory.lock(disk));
            opening.watch.watch(FileNames.LOCK);
            FoundIdentity found = opening.findOrCreate(new IdentityFile(requested, initialMembership));
            CommitFile commits =
                    new CommitFile(disk, found.identity().identity().storeId());
            opening.open.push(commits);
            return opening.recover(found, commits);
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, () -> Closing.all(opening.open));
            throw e;
        }
    }

    private FoundIdentity findOrCreate(IdentityFile requested) throws IOException {
        List<String> files = disk.list();
        StoreCreation creation = new StoreCreation(disk);
        if (files.contains(FileNames.IDENTITY)) {
            IdentityFile found = IdentityFile.read(disk);
            found.requireOwner(disk, requested.identity());
            creation.finish(files);
            return new FoundIdentity(found, /* created= */ false, 0);
        }
        StoreDirectory.requireIdentity(disk, files);
        int deletedFiles = StoreDirectory.deleteTemporaryFiles(disk);
        creation.create(requested, LogPosition.ZERO, settings.segmentBytes());
        return new FoundIdentity(IdentityFile.read(disk), /* created= */ true, deletedFiles);
    }

    private OpenStore recover(FoundIdentity found, CommitFile commits) throws IOException {
        NodeIdentity identity = found.identity().identity();
        List<String> files = disk.list();
        HardStateFile hardState = openHardState(disk, identity, files);
        open.push(hardState);
        watch.watch(FileNames.HARD_STATE);
        if (files.contains(FileNames.REPAIR_MARKER)) {
            new StoreRepair(disk, found.identity(), hardState).resumeDiscard();
        }
        Examined checked = examine(found.identity(), hardState, commits);
        Examined examined = discardIfRequested(found.identity(), hardState, checked);
        RecoveredLog log = examined.log;
        SnapshotRecovery snapshots = examined.snapshots;
        // Verification ends here. So far, only a creation, repair or discard has written to the disk.
        int deletedFiles = found.deletedFiles() + StoreDirectory.tryDeleteTemporaryFiles(disk);
        TailCleanup tail = new TailCleanup(disk, log);
        tail.run();
        if (!found.created()) {
            hardState.repair();
        }
        StoreRepair repair = new StoreRepair(disk, found.identity(), hardState);
        repair.finishInterruptedTruncation();
        StoredLog stored = StoredLog.open(disk, identity, settings.segmentBytes(), log, watch);
        open.push(stored);
        boolean logRestarted = finishInstalling(snapshots.newest(), hardState, log.summary(), stored);
        snapshots.deleteObsolete(settings.snapshotsToKeep());
        LogPosition last = log.summary().last();
        LogPosition promised = repair.promised(last);
        repair.deleteObsolete(last);
        Recovery recovery = new Recovery(
                found.created(),
                log.counts().closed(),
                hardState.isSlotLost(),
                log.segments().size(),
                log.counts().runs(),
                new Recovery.Tail(log.counts().tornRuns(), tail.cutBytes(), tail.rewrittenBytes()),
                log.unused().size(),
                deletedFiles,
                snapshots.report(logRestarted),
                examined.report(last, promised));
        StoredState state = stateOf(found.identity(), hardState.state(), log.summary(), snapshots.newest(), promised);
        StoredIdentity identityFile = new StoredIdentity(disk, found.identity());
        Snapshots.Owner owner = new SnapshotOwner(identityFile, stored);
        Snapshots kept = new Snapshots(disk, identity, settings.snapshotsToKeep(), snapshots.published(), owner);
        open.push(kept);
        Scrubber scrubber = new Scrubber(disk, identity, stored, kept, settings.scrubBytesPerSecond());
        open.push(scrubber);
        commits.open(1);
        return new OpenStore(state, recovery, identityFile, hardState, commits, stored, kept, scrubber, watch, open);
    }

    /**
     * The recovered log and snapshots.
     *
     * @param corruption the corruption that was removed from the log, if any
     * @param setAside the files that hold the removed data
     */
    private record Examined(
            RecoveredLog log,
            SnapshotRecovery snapshots,
            Optional<CorruptionException> corruption,
            List<String> setAside) {

        Optional<Recovery.Mending> report(LogPosition last, LogPosition promised) {
            if (corruption.isEmpty() && last.equals(promised)) {
                return Optional.empty();
            }
            return Optional.of(
                    new Recovery.Mending(last, promised, corruption.map(CorruptionException::finding), setAside));
        }
    }

    /** Recovers the log and snapshots. If they are corrupt and the settings allow it, removes the corrupt data. */
    private Examined examine(IdentityFile identity, HardStateFile hardState, CommitFile commits) throws IOException {
        LogPosition committed = commits.get(
                        CommitFile.ONLY_GROUP, identity.identity().storeId())
                .committed();
        List<String> files = disk.list();
        LogRecovery recovery = new LogRecovery(disk, identity.identity(), hardState.logSynced());
        SnapshotRecovery snapshots = findSnapshots(identity.identity(), files, request.resumeIndex());
        try {
            RecoveredLog log = recovery.recover(files);
            requireNewest(disk, hardState.version(), log);
            if (log.summary().last().index() < request.resumeIndex()) {
                snapshots = findSnapshots(identity.identity(), files, VERIFY_FULLY);
            }
            log.requireCovered(disk, snapshots.newest(), snapshots.corruption());
            Optional<RepairMarker> marker = RepairMarker.read(
                    disk, identity.identity(), hardState.state().currentTerm());
            log.requireCommitted(disk, committed, snapshots.newest(), marker);
            return new Examined(log, snapshots, Optional.empty(), List.of());
        } catch (CorruptionException corruption) {
            if (!settings.repairFromPeers()) {
                throw corruption;
            }
            if (request.resumeIndex() > 0) {
                snapshots = findSnapshots(identity.identity(), files, VERIFY_FULLY);
            }
            StoreRepair repair = new StoreRepair(disk, identity, hardState);
            List<String> setAside = repair.removeCorruption(corruption, recovery.remains(files), snapshots, committed);
            return reexamine(identity.identity(), hardState, Optional.of(corruption), setAside);
        }
    }

    private SnapshotRecovery findSnapshots(NodeIdentity identity, List<String> files, long resumeIndex)
            throws IOException {
        SnapshotRecovery snapshots = new SnapshotRecovery(disk, identity);
        snapshots.find(files, resumeIndex);
        return snapshots;
    }

    private Examined discardIfRequested(IdentityFile identity, HardStateFile hardState, Examined found)
            throws IOException {
        Optional<SnapshotInfo> newest = found.snapshots.newest();
        if (newest.isEmpty()
                || !request.discardedStore()
                        .equals(OptionalLong.of(identity.identity().storeId()))) {
            return found;
        }
        hardState.repair();
        adoptTerm(newest.get().last(), hardState, hardState.logSynced());
        List<String> setAside =
                new StoreRepair(disk, identity, hardState).discard(found.log.summary(), found.snapshots);
        return setAside.isEmpty() ? found : reexamine(identity.identity(), hardState, found.corruption, setAside);
    }

    /** Recovers the store again after a repair or discard. It must now pass the checks of an intact store. */
    private Examined reexamine(
            NodeIdentity identity,
            HardStateFile hardState,
            Optional<CorruptionException> corruption,
            List<String> setAside)
            throws IOException {
        List<String> files = disk.list();
        SnapshotRecovery snapshots = findSnapshots(identity, files, VERIFY_FULLY);
        RecoveredLog log = new LogRecovery(disk, identity, hardState.logSynced()).recover(files);
        log.requireCovered(disk, snapshots.newest(), snapshots.corruption());
        return new Examined(log, snapshots, corruption, setAside);
    }

    /** Opens the hard state, and throws if its file is missing. */
    static HardStateFile openHardState(Disk disk, NodeIdentity identity, List<String> files) throws IOException {
        if (!files.contains(FileNames.HARD_STATE)) {
            throw Corruption.of(disk, FileNames.HARD_STATE, 0, 0, "the file is missing");
        }
        return HardStateFile.open(disk, identity);
    }

    /** Throws if a log record shows that a newer hard state than the recovered one was durable. */
    static void requireNewest(Disk disk, long hardStateVersion, RecoveredLog log) {
        if (log.hardStateVersion() > hardStateVersion) {
            throw Corruption.of(disk, FileNames.HARD_STATE, 0, 0, "the newest term and vote are lost");
        }
    }

    /**
     * Installs the newest snapshot if the log lacks its last entry. Either a crash interrupted the installation, or the
     * snapshot covers committed entries that this node had not synced. In both cases the snapshot takes precedence.
     *
     * @return whether the log was dropped
     */
    private static boolean finishInstalling(
            Optional<SnapshotInfo> newest, HardStateFile hardState, LogSummary summary, StoredLog log)
            throws IOException {
        if (newest.isEmpty() || log.has(newest.get().last())) {
            return false;
        }
        LogPosition last = newest.get().last();
        adoptTerm(last, hardState, log.synced());
        log.install(last, hardState.version());
        summary.restartAfter(last);
        return true;
    }

    private static void adoptTerm(LogPosition snapshot, HardStateFile hardState, long logSynced) throws IOException {
        if (snapshot.term() > hardState.state().currentTerm()) {
            hardState.write(new HardState(snapshot.term(), Optional.empty()), logSynced);
        }
    }

    private static StoredState stateOf(
            IdentityFile identity,
            HardState hardState,
            LogSummary log,
            Optional<SnapshotInfo> snapshot,
            LogPosition promised) {
        return new StoredState(
                identity.identity(),
                identity.initialMembership(),
                hardState,
                log.base(),
                log.last(),
                log.termStarts(),
                log.memberships(),
                snapshot,
                promised);
    }
}
