package io.balsa.raft.storage.file;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prepares a store with a corrupt log or snapshot for repair by a leader. The log is truncated at the corruption, or
 * restarted after the newest intact snapshot, and a {@linkplain MendingFile marker} records how far it reached. Until
 * it has caught up, the node {@linkplain io.balsa.raft.storage.StoredState#promised takes no part in elections}.
 * Removed data is set aside, and deleted only when the repair has ended.
 *
 * <p>It can be repeated after a crash at any point, because the marker is durable before the log is changed.
 */
final class Mending {

    private static final int COPY_BYTES = 256 * 1024;

    private final Disk disk;
    private final IdentityFile identity;
    private final HardStateFile hardState;
    private final Optional<MendingFile> earlier;
    private final List<String> setAside = new ArrayList<>();

    Mending(Disk disk, IdentityFile identity, HardStateFile hardState) throws IOException {
        this.disk = disk;
        this.identity = identity;
        this.hardState = hardState;
        this.earlier = MendingFile.read(disk, owner(), currentTerm());
    }

    private NodeIdentity owner() {
        return identity.identity();
    }

    private long currentTerm() {
        return hardState.state().currentTerm();
    }

    /** The last position that the store held before it lost entries, or {@code last} if the log has caught up. */
    LogPosition promised(LogPosition last) {
        return earlier.map(MendingFile::promised)
                .filter(promised -> !last.isAtLeastAsUpToDateAs(promised))
                .orElse(last);
    }

    /**
     * Removes the corrupt data from the log.
     *
     * @param damage the corruption that recovery found
     * @param remains the usable part of the log
     * @param newest the newest intact snapshot
     * @return the files that were set aside
     * @throws CorruptionException the given one, if no other voter could supply the lost entries, or the latest term
     *     and vote are lost too
     */
    List<String> mend(CorruptionException damage, LogRemains remains, Optional<SnapshotInfo> newest)
            throws IOException {
        RecoveredLog log = remains.sound();
        boolean begun = earlier.filter(MendingFile::begun).isPresent();
        if ((!begun && isAlone(log.summary(), newest)) || log.hardStateVersion() > hardState.version()) {
            throw damage;
        }
        MendingFile file = new MendingFile(promisedBy(remains), MendingFile.Phase.TRUNCATING);
        file.write(disk, owner());
        LogPosition covered = newest.map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        if (remains.isNothing() || log.summary().base().index() > covered.index()) {
            beginAnew(covered);
        } else {
            cut(remains);
        }
        finish(file);
        return List.copyOf(setAside);
    }

    /**
     * Sets the intact log and all snapshots aside, unless no other voter could replace them.
     *
     * @return the files that were set aside
     */
    List<String> discard(LogSummary log, SnapshotInfo newest) throws IOException {
        if (isAlone(log, Optional.of(newest))) {
            return List.of();
        }
        LogPosition last = log.last().isAtLeastAsUpToDateAs(newest.last()) ? log.last() : newest.last();
        return discard(new MendingFile(promised(last), MendingFile.Phase.DISCARDING));
    }

    private List<String> discard(MendingFile file) throws IOException {
        file.write(disk, owner());
        beginAnew(LogPosition.ZERO);
        moveAside(disk.list().stream().filter(FileNames::isSnapshot).sorted().toList());
        finish(file);
        return List.copyOf(setAside);
    }

    /** Finishes a discard that a crash interrupted, whose remains would look like corruption or like a usable snapshot. */
    void resumeDiscard() throws IOException {
        if (earlier.isPresent() && earlier.get().phase() == MendingFile.Phase.DISCARDING) {
            discard(earlier.get());
        }
    }

    /**
     * Marks as finished a truncation that a crash interrupted. Call it once the log has recovered, before any append.
     */
    void finishEarlier() throws IOException {
        if (earlier.isPresent() && earlier.get().begun()) {
            finish(earlier.get());
        }
    }

    /** Deletes the marker and the files that were set aside, once the log has caught up. */
    void tidy(LogPosition last) throws IOException {
        if (earlier.isPresent() && !last.isAtLeastAsUpToDateAs(earlier.get().promised())) {
            return;
        }
        for (String name : disk.list()) {
            if (name.equals(FileNames.MENDING) || FileNames.isSetAside(name)) {
                disk.delete(name);
            }
        }
    }

    /**
     * The position for the marker. If an earlier truncation is unfinished, nothing was appended since, so its position
     * stands. Otherwise the more up-to-date of the earlier position and the log's last entry applies.
     */
    private LogPosition promisedBy(LogRemains remains) {
        LogPosition known = remains.last().orElse(MendingFile.anythingOf(currentTerm()));
        return earlier.map(
                        file -> file.begun() || !known.isAtLeastAsUpToDateAs(file.promised()) ? file.promised() : known)
                .orElse(known);
    }

    /** Whether this node is the only voter, according to the data that is left. */
    private boolean isAlone(LogSummary log, Optional<SnapshotInfo> newest) {
        LogPosition covered = newest.map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        if (!promised(log.last()).equals(log.last()) && !promised(covered).equals(covered)) {
            return false; // a log under repair had other voters, but may have lost the entry that names them
        }
        return identity.isSoleVoter(log.memberships(), newest);
    }

    private void cut(LogRemains remains) throws IOException {
        RecoveredLog log = remains.sound();
        SegmentHeader active = log.active();
        copyAside(FileNames.segment(active.base()));
        moveAside(remains.later());
        if (remains.continued()) {
            makeSegment(new SegmentHeader(owner(), log.end(), log.summary().last(), log.chain()));
        }
        new LogRepair(disk, log).repair();
        hardState.repair(log.end());
    }

    /**
     * Replaces the log with an empty one. It begins at an offset that the old log never reached, so that no old record
     * can pass for a new one.
     *
     * @param after the last entry of the newest intact snapshot
     */
    private void beginAnew(LogPosition after) throws IOException {
        List<String> segments =
                disk.list().stream().filter(FileNames::isSegment).toList();
        long base = hardState.logSynced();
        for (String name : segments) {
            try (DiskFile file = disk.open(name)) {
                base = Math.max(base, FileNames.baseOf(name) + file.size());
            }
        }
        base = (base + SegmentHeader.BYTES) / SegmentHeader.BYTES * SegmentHeader.BYTES;
        makeSegment(new SegmentHeader(owner(), base, after, 0));
        moveAside(segments);
        hardState.repair(base + SegmentHeader.BYTES);
    }

    private void makeSegment(SegmentHeader header) throws IOException {
        String name = FileNames.segment(header.base());
        if (disk.list().contains(name + FileNames.NEW)) {
            disk.delete(name + FileNames.NEW);
        }
        NewFile.prepare(disk, name, header.encode(), SegmentHeader.BYTES).close();
        NewFile.publish(disk, name);
        disk.syncDirectory();
    }

    private void moveAside(List<String> names) throws IOException {
        for (String name : names) {
            if (isKept(name)) {
                disk.delete(name);
            } else {
                disk.rename(name, name + FileNames.DAMAGED);
            }
            setAside.add(name + FileNames.DAMAGED);
        }
        disk.syncDirectory();
    }

    private void copyAside(String name) throws IOException {
        String copy = name + FileNames.DAMAGED;
        if (!isKept(name)) {
            List<String> files = disk.list();
            if (files.contains(copy + FileNames.NEW)) {
                disk.delete(copy + FileNames.NEW);
            }
            try (DiskFile from = disk.open(name);
                    DiskFile to = disk.create(copy + FileNames.NEW)) {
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
    private boolean isKept(String name) throws IOException {
        return earlier.map(MendingFile::begun).orElse(false) && disk.list().contains(name + FileNames.DAMAGED);
    }

    private void finish(MendingFile file) throws IOException {
        new MendingFile(file.promised(), MendingFile.Phase.WRITABLE).write(disk, owner());
    }
}
