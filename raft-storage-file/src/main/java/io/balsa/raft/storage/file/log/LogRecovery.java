package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.Corruption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replays the log, finds its end, and decides whether that end is a torn tail or corruption. Writes nothing.
 *
 * <p>The log ends before the first invalid record. If the hard state or any intact record header, even a later one,
 * shows that a higher offset was durable, then synced data is lost and the log is corrupt. Otherwise the rest was being
 * written during a crash and was never acknowledged, unless {@link RecoveredLog#requireCommitted} finds that it was.
 *
 * <p>After corruption, {@link #remains} returns the part that is still usable.
 */
final class LogRecovery {

    private final Disk disk;
    private final NodeIdentity identity;
    private final RunIndex index = new RunIndex();
    private final LogSummary summary = new LogSummary();
    private final SegmentScan.ReadBuffer readBuffer = new SegmentScan.ReadBuffer();
    private final List<SegmentHeader> replayedSegments = new ArrayList<>(); // the segments replayed, fully or in part
    private boolean replayedFully; // the log was replayed without corruption
    private boolean endsWithContinued; // the last record is a CONTINUED record
    private long end;
    private long endOfTornTail;
    private int chain;
    private long syncedOffset;
    private long hardStateVersion;
    private long runs;
    private int tornRuns;
    private boolean closedCleanly;
    private boolean unreadableEnd; // the last record is unreadable and may have been acknowledged

    /** Prepares the recovery of a log that, according to the hard state, was durable up to {@code syncedOffset}. */
    LogRecovery(Disk disk, NodeIdentity identity, long syncedOffset) {
        this.disk = disk;
        this.identity = identity;
        this.syncedOffset = syncedOffset;
    }

    RecoveredLog recover(List<String> files) throws IOException {
        List<String> names = segmentsOf(files);
        if (names.isEmpty()) {
            throw corrupt(FileNames.segment(0), 0, "the segment is missing");
        }
        startAt(readHeader(names.getFirst()));
        while (replay(active())) {
            endsWithContinued = true;
            enter(requireSegmentAt(end, names));
        }
        List<SegmentHeader> unused = new ArrayList<>();
        for (String laterName : names.subList(replayedSegments.size(), names.size())) {
            unused.add(readHeader(laterName));
        }
        searchTail(this::noteTorn);
        for (SegmentHeader segment : unused) {
            searchUnused(segment);
        }
        requireNothingLost(active(), unused);
        replayedFully = true;
        return recovered(unused, syncedOffset);
    }

    private RecoveredLog recovered(List<SegmentHeader> unused, long durableOffset) {
        RecoveredLog.Counts counts = new RecoveredLog.Counts(runs, tornRuns, closedCleanly);
        return new RecoveredLog(
                index,
                summary,
                counts,
                List.copyOf(replayedSegments),
                unused,
                end,
                endOfTornTail,
                chain,
                durableOffset,
                hardStateVersion);
    }

    /**
     * The log up to the corruption that {@link #recover} found, or all that it replayed if it found none. Writes
     * nothing.
     */
    LogRemains remains(List<String> files) throws IOException {
        if (replayedFully) {
            return new LogRemains(
                    recovered(List.of(), syncedOffset),
                    /* endsWithContinued= */ false,
                    List.of(),
                    Optional.of(summary.last()));
        }
        LostTail tail = new LostTail(syncedOffset);
        List<String> names = segmentsOf(files);
        if (!replayedSegments.isEmpty()) {
            visitRecords(active(), end, tail);
            searchTail(_ -> {});
        }
        List<String> laterNames = names.subList(Math.min(replayedSegments.size(), names.size()), names.size());
        for (String name : laterNames) {
            long base = FileNames.baseOf(name);
            visitRecords(new SegmentHeader(identity, base, LogPosition.ZERO, 0), base + SegmentHeader.BYTES, tail);
        }
        hardStateVersion = Math.max(hardStateVersion, tail.hardStateVersion());
        return new LogRemains(
                recovered(List.of(), Math.min(syncedOffset, end)), endsWithContinued, laterNames, tail.last());
    }

    private void visitRecords(SegmentHeader segment, long from, LostTail tail) throws IOException {
        try (SegmentScan scan = SegmentScan.open(disk, segment, readBuffer)) {
            scan.walkFrom(from, tail);
            tail.onUnreadableUpTo(scan.endOfUnreadable());
        }
    }

    private static List<String> segmentsOf(List<String> files) {
        return files.stream().filter(FileNames::isSegment).sorted().toList();
    }

    private SegmentHeader active() {
        return replayedSegments.getLast();
    }

    /**
     * The replayed part of the log, up to any corruption.
     *
     * @param index the locations of the runs
     * @param summary the positions, terms and memberships
     * @param counts the statistics of the replay
     */
    record Replayed(RunIndex index, LogSummary summary, RecoveredLog.Counts counts) {}

    /** The part that {@link #recover} has replayed, whether it returned or threw. */
    Replayed replayed() {
        return new Replayed(index, summary, new RecoveredLog.Counts(runs, tornRuns, closedCleanly));
    }

    private SegmentHeader readHeader(String name) throws IOException {
        SegmentHeader header =
                SegmentHeader.read(disk, name).orElseThrow(() -> corrupt(name, 0, "the segment header is corrupt"));
        if (!header.identity().equals(identity)) {
            throw corrupt(name, 0, "the segment belongs to another store, " + header.identity());
        }
        if (header.base() != FileNames.baseOf(name)) {
            throw corrupt(name, 0, "the segment header does not match the file name");
        }
        return header;
    }

    /** Starts at the oldest existing segment. The caller checks that a snapshot covers everything before it. */
    private void startAt(SegmentHeader first) {
        replayedSegments.add(first);
        end = first.base();
        chain = first.chain();
        restartAfter(first.previousEntry());
    }

    /**
     * Enters the next segment. If its header does not name the last entry as its predecessor, a snapshot has replaced
     * the log, and the log restarts with this segment.
     */
    private void enter(SegmentHeader segment) {
        replayedSegments.add(segment);
        endsWithContinued = false;
        if (!segment.previousEntry().equals(summary.last())) {
            restartAfter(segment.previousEntry());
        }
    }

    private void restartAfter(LogPosition position) {
        summary.restartAfter(position);
        index.restartAfter(position.index());
    }

    /** Reads the header of the segment that a CONTINUED record points to. Throws if that segment is missing. */
    private SegmentHeader requireSegmentAt(long base, List<String> names) throws IOException {
        String name = FileNames.segment(base);
        if (!names.contains(name)) {
            throw corrupt(name, 0, "the segment is missing");
        }
        SegmentHeader segment = readHeader(name);
        if (segment.chain() != chain) {
            throw corrupt(name, 0, "the segment does not continue the one before it");
        }
        return segment;
    }

    /**
     * Replays a segment up to its end or its first invalid record. Returns whether the log continues in the next one.
     */
    private boolean replay(SegmentHeader segment) throws IOException {
        try (SegmentScan scan = SegmentScan.open(disk, segment, readBuffer)) {
            end = segment.base() + SegmentHeader.BYTES;
            while (true) {
                Optional<RecordHeader> header = scan.headerAt(end).filter(intact -> intact.chain() == chain);
                if (header.isEmpty()) {
                    unreadableEnd = scan.isUnreadable(end, RecordHeader.BYTES);
                    return false;
                }
                int chainValue = scan.chainValueAt(end);
                if (!replayBody(scan, header.get())) {
                    unreadableEnd = scan.isUnreadable(end, header.get().recordBytes());
                    return false;
                }
                noteDurable(header.get());
                closedCleanly = header.get().kind() == RecordKind.CLOSED;
                chain = chainValue;
                end += header.get().recordBytes();
                if (header.get().kind() == RecordKind.CONTINUED) {
                    return true;
                }
            }
        }
    }

    private boolean replayBody(SegmentScan scan, RecordHeader header) throws IOException {
        if (header.kind() != RecordKind.RUN) {
            return true;
        }
        Optional<EntryRun> run = scan.runOf(header);
        run.ifPresent(whole -> {
            if (whole.firstIndex() > summary.last().index() + 1) {
                throw corrupt(scan.name(), scan.positionOf(end), "entries are missing before " + whole);
            }
            runs++;
            index.add(whole, end);
            summary.add(whole);
        });
        return run.isPresent();
    }

    private void searchTail(Consumer<RecordHeader> found) throws IOException {
        try (SegmentScan scan = SegmentScan.open(disk, active(), readBuffer)) {
            endOfTornTail = scan.endOfTornTail(end, found);
        }
    }

    private void searchUnused(SegmentHeader unused) throws IOException {
        try (SegmentScan scan = SegmentScan.open(disk, unused, readBuffer)) {
            scan.searchFrom(unused.base() + SegmentHeader.BYTES, this::noteTorn);
        }
    }

    private void noteTorn(RecordHeader header) {
        tornRuns += header.kind() == RecordKind.RUN ? 1 : 0;
        noteDurable(header);
    }

    /**
     * Notes the log offset and hard-state version that a header shows to be durable. They hold even if the header's
     * record is dropped.
     */
    private void noteDurable(RecordHeader header) {
        syncedOffset = Math.max(syncedOffset, header.synced());
        hardStateVersion = Math.max(hardStateVersion, header.hardStateVersion());
    }

    private void requireNothingLost(SegmentHeader active, List<SegmentHeader> unused) {
        String file = FileNames.segment(active.base());
        if (unreadableEnd) {
            throw corrupt(file, end - active.base(), "the log record is unreadable");
        }
        if (syncedOffset > end) {
            throw corrupt(
                    file,
                    end - active.base(),
                    "the log ends here, but at least " + (syncedOffset - end) + " more bytes were durable");
        }
        // A crash leaves at most one unused segment, because the next is created only when the previous one is
        // complete.
        if (unused.size() > 1) {
            throw corrupt(file, end - active.base(), "the log ends here, but later segments exist");
        }
    }

    private CorruptionException corrupt(String file, long offset, String problem) {
        return Corruption.of(disk, file, offset, summary.last().index() + 1, problem);
    }
}
