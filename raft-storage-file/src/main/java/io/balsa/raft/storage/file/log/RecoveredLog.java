package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.Corruption;
import java.util.List;
import java.util.Optional;

/**
 * The result of replaying the log.
 *
 * @param index the locations of the runs
 * @param summary the positions, terms and memberships
 * @param counts the statistics of the replay
 * @param segments the log's segments; the last is the active one
 * @param unused the empty segments that a crash left beyond the end
 * @param end the log offset at which the log ends
 * @param endOfTornTail the log offset at which the torn tail ends
 * @param chain the chain value of the last record
 * @param synced the offset up to which the log is known to be durable; the rest may be only in the page cache
 * @param hardStateVersion the highest hard-state version in any record
 */
record RecoveredLog(
        RunIndex index,
        LogSummary summary,
        Counts counts,
        List<SegmentHeader> segments,
        List<SegmentHeader> unused,
        long end,
        long endOfTornTail,
        int chain,
        long synced,
        long hardStateVersion) {

    /**
     * The statistics of a replay.
     *
     * @param runs the number of runs replayed, including superseded ones
     * @param tornRuns the number of intact run headers in the torn tail
     * @param closed whether the last record marks a clean shutdown
     */
    record Counts(long runs, int tornRuns, boolean closed) {}

    SegmentHeader active() {
        return segments.getLast();
    }

    /**
     * Throws unless a snapshot covers all entries before the log's start.
     *
     * @param newest the newest intact snapshot
     * @param corruption the findings in newer snapshots, newest first
     */
    void requireCovered(Disk disk, Optional<SnapshotInfo> newest, List<CorruptionException> corruption) {
        LogPosition base = summary.base();
        if (newest.map(SnapshotInfo::index).orElse(0L) >= base.index()) {
            return;
        }
        String problem = "the log begins after entry " + base.index() + ", and no intact snapshot covers that entry";
        if (corruption.isEmpty()) {
            String file = FileNames.segment(segments.getFirst().base());
            throw Corruption.of(disk, file, 0, base.index(), problem + ": a file is missing");
        }
        CorruptionException first = corruption.getFirst();
        throw Corruption.of(disk, first.file(), first.offset(), base.index(), first.problem() + "; " + problem);
    }

    /**
     * Throws if the store has lost a committed entry, so that what looks like a torn tail is a corrupt last write (ADR 238).
     *
     * @param committed the position in the commit record, which was durable before it was recorded
     * @param newest the newest intact snapshot
     * @param marker the marker of a repair, which already accounts for the entries up to its position
     */
    void requireCommitted(
            Disk disk, LogPosition committed, Optional<SnapshotInfo> newest, Optional<RepairMarker> marker) {
        boolean accountedFor = summary.last().isAtLeastAsUpToDateAs(committed)
                || newest.map(SnapshotInfo::last).orElse(LogPosition.ZERO).isAtLeastAsUpToDateAs(committed)
                || marker.map(RepairMarker::promised).orElse(LogPosition.ZERO).isAtLeastAsUpToDateAs(committed);
        if (!accountedFor) {
            long base = active().base();
            throw Corruption.ofLostCommit(
                    disk, FileNames.segment(base), end - base, "the log", summary.last(), committed);
        }
    }
}
