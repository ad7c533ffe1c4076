package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.StoreReport;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.InspectedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a directory's snapshots for an inspection, and collects the corruption that it finds in them. Not thread-safe.
 */
public final class SnapshotExamination {

    private final InspectedDisk disk;
    private final NodeIdentity owner;
    private final List<CorruptionException> corruptSnapshots = new ArrayList<>();
    private final List<CorruptionException> newerCorrupt = new ArrayList<>();
    private Optional<SnapshotInfo> newest = Optional.empty();

    public SnapshotExamination(InspectedDisk disk, NodeIdentity owner) {
        this.disk = disk;
        this.owner = owner;
    }

    public List<StoreReport.Snapshot> readSnapshots(List<String> files, boolean verifiesContents) throws IOException {
        List<StoreReport.Snapshot> snapshots = new ArrayList<>();
        List<String> names = files.stream()
                .filter(FileNames::isSnapshot)
                .map(FileNames::lastOf)
                .sorted(Snapshots.OLDEST_FIRST.reversed())
                .map(FileNames::snapshot)
                .toList();
        for (String name : names) {
            try {
                snapshots.add(readSnapshot(name, verifiesContents));
            } catch (IOException e) {
                disk.rethrowUnlessDeleted(name, e);
            }
        }
        return snapshots;
    }

    private StoreReport.Snapshot readSnapshot(String name, boolean verifiesContents) throws IOException {
        Optional<SnapshotInfo> info = Optional.empty();
        try (StoredSnapshot snapshot = StoredSnapshot.open(disk, name, owner)) {
            if (verifiesContents) {
                snapshot.verify();
            }
            info = Optional.of(snapshot.info());
            newest = newest.or(() -> Optional.of(snapshot.info()));
        } catch (CorruptionException e) {
            if (disk.isInUse() && !disk.list().contains(name)) {
                throw new IOException(name + " was deleted during the read", e);
            }
            corruptSnapshots.add(e);
            if (newest.isEmpty()) {
                newerCorrupt.add(e);
            }
        }
        return new StoreReport.Snapshot(name, FileNames.lastOf(name), info);
    }

    public long snapshotBytes(List<String> files) throws IOException {
        List<String> snapshots = files.stream().filter(FileNames::isSnapshot).toList();
        long bytes = disk.sizeOf(snapshots);
        for (String name : snapshots) {
            bytes += new FilePool(disk)
                    .entriesOf(name).stream()
                            .mapToLong(FileManifest.Entry::length)
                            .sum();
        }
        return bytes;
    }

    public List<CorruptionException> corruptSnapshots() {
        return corruptSnapshots;
    }

    /** The corruption of the snapshots that are newer than {@link #newest}. */
    public List<CorruptionException> newerCorrupt() {
        return newerCorrupt;
    }

    /** The newest intact snapshot. */
    public Optional<SnapshotInfo> newest() {
        return newest;
    }
}
