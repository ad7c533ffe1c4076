package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.StoreReport;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.InspectedDisk;
import io.balsa.raft.storage.file.snapshot.SnapshotExamination;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One read-only pass over a single-group store. It uses the same readers as {@link StoreOpening}, but continues past
 * the first corruption. Not thread-safe.
 */
public final class Examination {

    private final InspectedDisk disk;
    private final IdentityFile identityFile;
    private final SnapshotExamination snapshots;
    private final List<CorruptionException> refusals = new ArrayList<>();
    private Optional<StoredHardState> hardState = Optional.empty();

    private record StoredHardState(HardState state, long version, long logSynced) {}

    /** The report, and the index with which the log's entries can be read. */
    public record Result(StoreReport report, RunIndex index) {}

    public Examination(InspectedDisk disk, IdentityFile identityFile) {
        this.disk = disk;
        this.identityFile = identityFile;
        this.snapshots = new SnapshotExamination(disk, identityFile.identity());
    }

    /**
     * Reads the hard state, the log and the snapshot headers.
     *
     * @param verifySnapshots whether to verify the snapshots' contents too
     */
    public Result examine(boolean verifySnapshots, InspectedDisk.Progress progress) throws IOException {
        List<String> files = disk.list();
        long logBytes = disk.sizeOf(files.stream().filter(FileNames::isSegment).toList());
        long snapshotBytes = verifySnapshots ? snapshots.snapshotBytes(files) : 0;
        disk.reportTo(progress, logBytes + snapshotBytes);
        readHardState(files);
        LogRecovery recovery = new LogRecovery(
                disk, identity(), hardState.map(StoredHardState::logSynced).orElse(0L));
        Optional<RecoveredLog> log = replay(recovery, files);
        List<StoreReport.Snapshot> snapshotReports = snapshots.readSnapshots(files, verifySnapshots);
        if (log.isPresent()) {
            requireComplete(log.get());
        }
        int segments = (int) files.stream().filter(FileNames::isSegment).count();
        StoreReport report = new StoreReport(
                identity(),
                identityFile.initialMembership(),
                disk.isInUse(),
                hardState.map(StoredHardState::state),
                logOf(recovery.replayed(), segments, logBytes),
                snapshotReports,
                refusals,
                snapshots.corruptSnapshots());
        return new Result(report, recovery.replayed().index());
    }

    private NodeIdentity identity() {
        return identityFile.identity();
    }

    private void readHardState(List<String> files) throws IOException {
        try (HardStateFile file = StoreOpening.openHardState(disk, identity(), files)) {
            hardState = Optional.of(new StoredHardState(file.state(), file.version(), file.logSynced()));
        } catch (CorruptionException e) {
            refusals.add(e);
        }
    }

    /** Replays the log. Returns empty if it is corrupt; {@code recovery} then holds the intact prefix. */
    private Optional<RecoveredLog> replay(LogRecovery recovery, List<String> files) throws IOException {
        try {
            RecoveredLog log = recovery.recover(files);
            requireNotDeleted(List.of(FileNames.segment(log.active().base())));
            if (hardState.isPresent()) {
                StoreOpening.requireNewest(disk, hardState.get().version, log);
            }
            return Optional.of(log);
        } catch (CorruptionException e) {
            if (!disk.isInUse()) { // a write in progress can look like corruption
                refusals.add(e);
            }
            requireNotDeleted(files.stream().filter(FileNames::isSegment).toList());
            return Optional.empty();
        }
    }

    /**
     * Throws if a running node has removed one of these segments. It reuses their files, so the end of the log that was
     * read there may be wrong.
     */
    private void requireNotDeleted(List<String> segments) throws IOException {
        if (disk.isInUse() && !disk.list().containsAll(segments)) {
            throw new IOException("a segment was deleted during the read");
        }
    }

    private void requireComplete(RecoveredLog log) throws IOException {
        try {
            log.requireCovered(disk, snapshots.newest(), snapshots.newerCorrupt());
            if (hardState.isPresent() && !disk.isInUse()) { // a running node commits while its log is read
                long storeId = identity().storeId();
                CommitRecord record = new CommitFile(disk, storeId).get(CommitFile.ONLY_GROUP, storeId);
                Optional<RepairMarker> marker = RepairMarker.read(
                        disk, identity(), hardState.get().state.currentTerm());
                log.requireCommitted(disk, record.committed(), snapshots.newest(), marker);
            }
        } catch (CorruptionException e) {
            if (!disk.isInUse()) {
                refusals.add(e);
            }
        }
    }

    private static StoreReport.Log logOf(LogRecovery.Replayed log, int segments, long bytes) {
        List<LogEntry> memberships = log.summary().memberships();
        return new StoreReport.Log(
                log.summary().base(),
                log.summary().last(),
                segments,
                bytes,
                log.counts().runs(),
                log.counts().tornRuns(),
                log.counts().closed(),
                memberships.stream()
                        .reduce((_, later) -> later)
                        .map(entry ->
                                new StoreReport.LoggedMembership(entry.position(), IdentityFile.membershipIn(entry))));
    }
}
