package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.NewFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Obsolete;
import io.balsa.raft.storage.file.snapshot.SnapshotRecovery;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prepares a store with a corrupt log or snapshot for repair by a leader. The log is truncated at the corruption, or
 * restarted after the newest intact snapshot, and a {@linkplain RepairMarker marker} records where the log ended
 * before. Until the log has caught up, the node {@linkplain io.balsa.raft.storage.StoredState#promised takes no part in
 * elections}. Removed data is <em>set aside</em> in files that recovery ignores, and deleted only when the repair has
 * ended.
 *
 * <p>These steps can be repeated after a crash at any point, because the marker is durable before the log is changed.
 */
final class StoreRepair {

    private static final int COPY_BYTES = 256 * 1024;

    private final Disk disk;
    private final IdentityFile identityFile;
    private final HardStateFile hardState;
    private final Optional<RepairMarker> earlierMarker;
    private final List<String> setAside = new ArrayList<>();

    StoreRepair(Disk disk, IdentityFile identityFile, HardStateFile hardState) throws IOException {
        this.disk = disk;
        this.identityFile = identityFile;
        this.hardState = hardState;
        this.earlierMarker = RepairMarker.read(disk, identity(), currentTerm());
    }

    private NodeIdentity identity() {
        return identityFile.identity();
    }

    private long currentTerm() {
        return hardState.state().currentTerm();
    }

    /** The last position that the store held before it lost entries, or {@code last} if the log has caught up. */
    LogPosition promised(LogPosition last) {
        return earlierMarker
                .map(RepairMarker::promised)
                .filter(promised -> !last.isAtLeastAsUpToDateAs(promised))
                .orElse(last);
    }

    /**
     * Removes the corrupt data from the log.
     *
     * @param corruption the corruption that recovery found
     * @param remains the usable part of the log
     * @param committed the position in the commit record
     * @return the files that were set aside
     * @throws CorruptionException {@code corruption} itself, if no other voter could supply the lost entries, or if the
     *     latest term and vote are lost too
     */
    List<String> removeCorruption(
            CorruptionException corruption, LogRemains remains, SnapshotRecovery snapshots, LogPosition committed)
            throws IOException {
        RecoveredLog log = remains.intact();
        boolean resumed = earlierMarker.filter(RepairMarker::isInProgress).isPresent();
        boolean isTermLost = log.hardStateVersion() > hardState.version() || committed.term() > currentTerm();
        if ((!resumed && isSoleVoter(log.summary(), snapshots)) || isTermLost) {
            throw corruption;
        }
        LogPosition formerEnd = positionToRecord(remains);
        if (!formerEnd.isAtLeastAsUpToDateAs(committed)) {
            formerEnd = RepairMarker.unknownEndIn(currentTerm()); // the lost write may have gone beyond the commit
        }
        RepairMarker marker = new RepairMarker(formerEnd, RepairMarker.Phase.TRUNCATING);
        marker.write(disk, identity());
        LogPosition covered = snapshots.newest().map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        if (remains.isEmpty() || log.summary().base().index() > covered.index()) {
            restartLog(covered);
        } else {
            truncate(remains);
        }
        markWritable(marker);
        return List.copyOf(setAside);
    }

    /**
     * Sets the intact log and all snapshots aside. Does nothing on a sole voter, which has no peer to replace them.
     *
     * @return the files that were set aside
     */
    List<String> discard(LogSummary log, SnapshotRecovery snapshots) throws IOException {
        if (isSoleVoter(log, snapshots)) {
            return List.of();
        }
        SnapshotInfo newest = snapshots.newest().orElseThrow();
        LogPosition last = log.last().isAtLeastAsUpToDateAs(newest.last()) ? log.last() : newest.last();
        return discard(new RepairMarker(promised(last), RepairMarker.Phase.DISCARDING));
    }

    private List<String> discard(RepairMarker marker) throws IOException {
        marker.write(disk, identity());
        restartLog(LogPosition.ZERO);
        moveAside(disk.list().stream().filter(FileNames::isSnapshot).sorted().toList());
        markWritable(marker);
        return List.copyOf(setAside);
    }

    /**
     * Finishes a discard that a crash interrupted. Its leftover files would look like corruption or like a usable
     * snapshot.
     */
    void resumeDiscard() throws IOException {
        if (earlierMarker.isPresent() && earlierMarker.get().phase() == RepairMarker.Phase.DISCARDING) {
            discard(earlierMarker.get());
        }
    }

    /**
     * If a crash interrupted a truncation, marks it as finished. Call it after the log has recovered and before any
     * append.
     */
    void finishInterruptedTruncation() throws IOException {
        if (earlierMarker.isPresent() && earlierMarker.get().isInProgress()) {
            markWritable(earlierMarker.get());
        }
    }

    /** Deletes the marker and the files that were set aside, once the log has caught up. */
    void deleteObsolete(LogPosition last) throws IOException {
        if (earlierMarker.isPresent()
                && !last.isAtLeastAsUpToDateAs(earlierMarker.get().promised())) {
            return;
        }
        for (String name : disk.list()) {
            if (name.equals(FileNames.REPAIR_MARKER)) {
                disk.delete(name);
            } else if (FileNames.isSetAside(name)) {
                Obsolete.delete(disk, name);
            }
        }
    }

    /**
     * The position for the marker. If an earlier truncation is unfinished, nothing was appended since, so its position
     * still applies. Otherwise the more up-to-date of the earlier position and the log's last entry applies.
     */
    private LogPosition positionToRecord(LogRemains remains) {
        LogPosition known = remains.last().orElse(RepairMarker.unknownEndIn(currentTerm()));
        return earlierMarker
                .map(marker -> marker.isInProgress() || !known.isAtLeastAsUpToDateAs(marker.promised())
                        ? marker.promised()
                        : known)
                .orElse(known);
    }

    /** Whether this node is the only voter, according to the data that is left. */
    private boolean isSoleVoter(LogSummary log, SnapshotRecovery snapshots) {
        LogPosition covered = snapshots.newest().map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        if (!promised(log.last()).equals(log.last()) && !promised(covered).equals(covered)) {
            return false; // a repair implies other voters, even if their membership entry is lost
        }
        return identityFile.isSoleVoter(log.memberships(), snapshots.newestHeader());
    }

    private void truncate(LogRemains remains) throws IOException {
        RecoveredLog log = remains.intact();
        SegmentHeader active = log.active();
        copyAside(FileNames.segment(active.base()));
        moveAside(remains.laterSegments());
        if (remains.endsWithContinued()) {
            createSegment(new SegmentHeader(identity(), log.end(), log.summary().last(), log.chain()));
        }
        new TailCleanup(disk, log).run();
        hardState.repair(log.end());
    }

    /**
     * Replaces the log with an empty one. It begins at an offset that the old log never reached, so that no old record
     * can be mistaken for a new one.
     *
     * @param after the last entry of the newest intact snapshot
     */
    private void restartLog(LogPosition after) throws IOException {
        List<String> segments =
                disk.list().stream().filter(FileNames::isSegment).toList();
        long base = hardState.logSynced();
        for (String name : segments) {
            try (DiskFile file = disk.open(name)) {
                base = Math.max(base, FileNames.baseOf(name) + file.size());
            }
        }
        base = (base + SegmentHeader.BYTES) / SegmentHeader.BYTES * SegmentHeader.BYTES;
        createSegment(new SegmentHeader(identity(), base, after, 0));
        moveAside(segments);
        hardState.repair(base + SegmentHeader.BYTES);
    }

    private void createSegment(SegmentHeader header) throws IOException {
        String name = FileNames.segment(header.base());
        NewFile.deleteLeftover(disk, name);
        NewFile.prepare(disk, name, header.encode(), SegmentHeader.BYTES).close();
        NewFile.publish(disk, name);
        disk.syncDirectory();
    }

    private void moveAside(List<String> names) throws IOException {
        for (String name : names) {
            if (isAlreadySetAside(name)) {
                disk.delete(name);
            } else {
                disk.rename(name, name + FileNames.SET_ASIDE);
            }
            setAside.add(name + FileNames.SET_ASIDE);
        }
        disk.syncDirectory();
    }

    private void copyAside(String name) throws IOException {
        String copy = name + FileNames.SET_ASIDE;
        if (!isAlreadySetAside(name)) {
            NewFile.deleteLeftover(disk, copy);
            try (DiskFile from = disk.open(name);
                    DiskFile to = disk.create(copy + FileNames.TEMPORARY)) {
                long size = from.size();
                for (long at = 0; at < size; at += COPY_BYTES) {
                    int length = (int) Math.min(COPY_BYTES, size - at);
                    to.writeAll(BadBlocks.read(from, ByteBuffer.allocate(length), at), at);
                }
                to.force();
            }
            NewFile.publish(disk, copy);
            disk.syncDirectory();
        }
        setAside.add(copy);
    }

    /**
     * Whether an interrupted repair has already set this file aside. That copy is the original and must not be
     * replaced.
     */
    private boolean isAlreadySetAside(String name) throws IOException {
        return earlierMarker.map(RepairMarker::isInProgress).orElse(false)
                && disk.list().contains(name + FileNames.SET_ASIDE);
    }

    private void markWritable(RepairMarker marker) throws IOException {
        new RepairMarker(marker.promised(), RepairMarker.Phase.WRITABLE).write(disk, identity());
    }
}
