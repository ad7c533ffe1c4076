package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.StoreReport;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.InspectedDisk;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.snapshot.SnapshotExamination;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one group of a shared store with the code that startup uses, and changes nothing. Not thread-safe. */
public final class GroupExamination {

    private final InspectedDisk disk;
    private final int id;
    private final NodeIdentity host;
    private final IdentityFile owner;
    private @Nullable ReplayedLog intactLog;

    public GroupExamination(InspectedDisk disk, int id) throws IOException {
        this.disk = disk;
        this.id = id;
        host = SharedOpening.readIdentity(disk);
        owner = readCatalog().requireGroup(disk, id).identityFile();
    }

    private CatalogImage readCatalog() throws IOException {
        try {
            return CatalogImage.read(disk, host, disk.list());
        } catch (CorruptionException e) {
            requireStopped();
            throw e;
        }
    }

    /** Throws an I/O error if a host is running, because its writes can look like corruption. */
    private void requireStopped() throws IOException {
        if (disk.isInUse()) {
            throw new IOException("it changed during the read");
        }
    }

    public IdentityFile identityFile() {
        return owner;
    }

    public CommitRecord commitRecord() throws IOException {
        return new CommitFile(disk, host.storeId()).get(id, owner.identity().storeId());
    }

    public InspectedDisk directory() {
        return disk.directory(SharedNames.directory(id));
    }

    public List<String> snapshotFiles() throws IOException {
        return SharedNames.directories(disk.list()).contains(SharedNames.directory(id))
                ? directory().list()
                : List.of();
    }

    public StoreReport examine(boolean verifySnapshots, InspectedDisk.Progress progress) throws IOException {
        CatalogImage catalog = readCatalog();
        CatalogEntry group = catalog.requireGroup(disk, id);
        List<String> segments = SharedNames.segments(disk.list()).stream()
                .map(SharedNames::segment)
                .toList();
        SnapshotExamination snapshotExamination = new SnapshotExamination(directory(), owner.identity());
        long logBytes = disk.sizeOf(segments);
        disk.reportTo(progress, logBytes + (verifySnapshots ? snapshotExamination.snapshotBytes(snapshotFiles()) : 0));
        WalReplay replay = WalReplay.of(disk, host.storeId(), catalog, segments);
        List<StoreReport.Snapshot> snapshots = snapshotExamination.readSnapshots(snapshotFiles(), verifySnapshots);
        Optional<SnapshotInfo> newest = snapshotExamination.newest();
        ReplayedLog replayed = replay.logOf(group);
        replayed = replayed.firstCorruptOrMissing().isPresent() ? replayed.compactedBy(newest) : replayed;
        List<CorruptionException> refusals = new ArrayList<>();
        if (replay.needsNewerCatalog()) {
            refusals.add(CatalogImage.lost(disk));
        }
        replay.unattributedCorruption().ifPresent(refusals::add);
        replayed.firstCorruptOrMissing().ifPresent(run -> refusals.add(run.corruption(disk, id)));
        if (refusals.isEmpty()) {
            replay.lostCommit(group, replayed.last(), commitRecord().committed(), newest)
                    .ifPresent(refusals::add);
        }
        GroupOpening.missingSnapshot(
                        directory(), replayed.base().index(), newest, snapshotExamination.corruptSnapshots())
                .ifPresent(refusals::add);
        ReplayedLog log = replayed.intactPrefix();
        intactLog = log;
        boolean closed = !disk.isInUse() && replay.end().equals(catalog.synced());
        StoreReport.Log summary = new StoreReport.Log(
                log.base(),
                log.last(),
                segments.size(),
                logBytes,
                log.runs().size(),
                replay.tornHeaders().size(),
                closed,
                membershipIn(log));
        return new StoreReport(
                owner.identity(),
                owner.initialMembership(),
                disk.isInUse(),
                Optional.of(group.hardState()),
                summary,
                snapshots,
                disk.isInUse() ? List.of() : refusals,
                snapshotExamination.corruptSnapshots());
    }

    private Optional<StoreReport.LoggedMembership> membershipIn(ReplayedLog log) throws IOException {
        List<LogEntry> latest = new ArrayList<>();
        long index = log.runs().stream()
                .filter(WalRun::membership)
                .mapToLong(WalRun::last)
                .max()
                .orElse(0);
        entries(index, index, latest::add);
        return latest.stream()
                .findFirst()
                .map(entry -> new StoreReport.LoggedMembership(entry.position(), IdentityFile.membershipIn(entry)));
    }

    public void entries(long from, long to, Consumer<LogEntry> visitor) throws IOException {
        ReplayedLog log = intactLog;
        if (log == null) {
            throw new IllegalStateException("call overview() or verify() before entries()");
        }
        try (WalSegments segments = new WalSegments(disk, host.storeId())) {
            for (WalRun run : log.runs()) {
                long first = Math.max(Math.max(from, log.base().index() + 1), run.first());
                long last = Math.min(to, run.last());
                if (first <= last) {
                    Optional<EntryRun> stored = segments.read(run);
                    if (stored.isEmpty()) {
                        requireStopped();
                        throw run.corruption(disk, id);
                    }
                    stored.get().slice(first, last).entries().forEach(visitor);
                }
            }
        }
    }
}
