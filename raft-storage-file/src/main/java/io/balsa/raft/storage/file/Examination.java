package io.balsa.raft.storage.file;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One read-only pass over a single-group store. It uses the same readers as {@link StoreOpening}, but continues past
 * the first corruption. Not thread-safe.
 */
final class Examination {

    private final InspectedDisk disk;
    private final IdentityFile identity;
    private final boolean inUse;
    private final List<CorruptionException> refusals = new ArrayList<>();
    private final List<CorruptionException> corruptSnapshots = new ArrayList<>();
    private final List<CorruptionException> newerCorrupt = new ArrayList<>(); // newer than the newest intact snapshot
    private Optional<HardStateFound> hardState = Optional.empty();
    private Optional<SnapshotInfo> newest = Optional.empty();

    private record HardStateFound(HardState state, long version, long logSynced) {}

    /** The report, and the index with which the log's entries can be read. */
    record Found(StoreReport report, RunIndex index) {}

    Examination(InspectedDisk disk, IdentityFile identity, boolean inUse) {
        this.disk = disk;
        this.identity = identity;
        this.inUse = inUse;
    }

    /**
     * Reads the hard state, the log and the snapshot headers.
     *
     * @param wholeSnapshots whether to verify the snapshots' contents too
     */
    Found examine(boolean wholeSnapshots, StoreInspection.Progress progress) throws IOException {
        List<String> files = disk.list();
        long logBytes = sizeOf(files.stream().filter(FileNames::isSegment).toList());
        long snapshotBytes = wholeSnapshots ? snapshotBytes(files) : 0;
        count(progress, logBytes + snapshotBytes);
        readHardState(files);
        LogRecovery recovery = new LogRecovery(
                disk, owner(), hardState.map(HardStateFound::logSynced).orElse(0L));
        Optional<RecoveredLog> log = replay(recovery, files);
        List<StoreReport.Snapshot> snapshots = readSnapshots(files, wholeSnapshots);
        if (log.isPresent()) {
            requireCovered(log.get());
        }
        int segments = (int) files.stream().filter(FileNames::isSegment).count();
        StoreReport report = new StoreReport(
                owner(),
                identity.initialMembership(),
                inUse,
                hardState.map(HardStateFound::state),
                logOf(recovery.replayed(), segments, logBytes),
                snapshots,
                refusals,
                corruptSnapshots);
        return new Found(report, recovery.replayed().index());
    }

    private NodeIdentity owner() {
        return identity.identity();
    }

    void count(StoreInspection.Progress progress, long total) {
        long[] read = new long[1];
        disk.countWith(bytes -> {
            read[0] += bytes;
            progress.read(Math.min(read[0], total), total); // some bytes are read twice
        });
    }

    long snapshotBytes(List<String> files) throws IOException {
        List<String> snapshots = files.stream().filter(FileNames::isSnapshot).toList();
        long bytes = sizeOf(snapshots);
        for (String name : snapshots) {
            bytes += new FilePool(disk)
                    .entriesOf(name).stream()
                            .mapToLong(FileManifest.Entry::length)
                            .sum();
        }
        return bytes;
    }

    long sizeOf(List<String> files) throws IOException {
        long bytes = 0;
        for (String name : files) {
            try (DiskFile file = disk.open(name)) {
                bytes += file.size();
            } catch (IOException e) {
                requireGone(name, e);
            }
        }
        return bytes;
    }

    /** Rethrows the failure, unless a running node has deleted the file meanwhile. */
    private void requireGone(String name, IOException failure) throws IOException {
        if (!inUse || disk.list().contains(name)) {
            throw failure;
        }
    }

    private void readHardState(List<String> files) throws IOException {
        try (HardStateFile file = StoreOpening.openHardState(disk, owner(), files)) {
            hardState = Optional.of(new HardStateFound(file.state(), file.version(), file.logSynced()));
        } catch (CorruptionException e) {
            refusals.add(e);
        }
    }

    /** Replays the log. Returns empty if it is corrupt; {@code recovery} then holds the intact prefix. */
    private Optional<RecoveredLog> replay(LogRecovery recovery, List<String> files) throws IOException {
        try {
            RecoveredLog log = recovery.recover(files);
            requireStillThere(List.of(FileNames.segment(log.active().base())));
            if (hardState.isPresent()) {
                StoreOpening.requireNewest(disk, hardState.get().version, log);
            }
            return Optional.of(log);
        } catch (CorruptionException e) {
            if (!inUse) { // a write in progress can look like corruption
                refusals.add(e);
            }
            requireStillThere(files.stream().filter(FileNames::isSegment).toList());
            return Optional.empty();
        }
    }

    /**
     * A running node reuses compacted segments, so a segment that has disappeared may have shown a false end of the
     * log.
     */
    private void requireStillThere(List<String> segments) throws IOException {
        if (inUse && !disk.list().containsAll(segments)) {
            throw new IOException("a segment was deleted during the read");
        }
    }

    List<CorruptionException> corruptSnapshots() {
        return corruptSnapshots;
    }

    List<StoreReport.Snapshot> readSnapshots(List<String> files, boolean whole) throws IOException {
        List<StoreReport.Snapshot> snapshots = new ArrayList<>();
        List<String> names = files.stream()
                .filter(FileNames::isSnapshot)
                .map(FileNames::lastOf)
                .sorted(Snapshots.OLDEST_FIRST.reversed())
                .map(FileNames::snapshot)
                .toList();
        for (String name : names) {
            try {
                snapshots.add(readSnapshot(name, whole));
            } catch (IOException e) {
                requireGone(name, e);
            }
        }
        return snapshots;
    }

    private StoreReport.Snapshot readSnapshot(String name, boolean whole) throws IOException {
        Optional<SnapshotInfo> info = Optional.empty();
        try (StoredSnapshot snapshot = StoredSnapshot.open(disk, name, owner())) {
            if (whole) {
                snapshot.verify();
            }
            info = Optional.of(snapshot.info());
            newest = newest.or(() -> Optional.of(snapshot.info()));
        } catch (CorruptionException e) {
            if (inUse && !disk.list().contains(name)) {
                throw new IOException(name + " was deleted during the read", e);
            }
            corruptSnapshots.add(e);
            if (newest.isEmpty()) {
                newerCorrupt.add(e);
            }
        }
        return new StoreReport.Snapshot(name, FileNames.lastOf(name), info);
    }

    private void requireCovered(RecoveredLog log) {
        try {
            SnapshotRecovery.requireCovered(disk, log, newest, newerCorrupt);
        } catch (CorruptionException e) {
            if (!inUse) {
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
                log.tally().runs(),
                log.tally().tornRuns(),
                log.tally().closed(),
                memberships.stream()
                        .reduce((earlier, later) -> later)
                        .map(entry ->
                                new StoreReport.LoggedMembership(entry.position(), Membership.decode(entry.data()))));
    }
}
