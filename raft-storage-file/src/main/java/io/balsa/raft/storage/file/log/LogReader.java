package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Corruption;
import io.balsa.raft.storage.file.io.OpenFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reads runs from the log. It has its own file handles, because an interrupt closes the handle of the reading thread,
 * and the writer's must stay open.
 *
 * <p>Thread-safe; reads are serialized.
 */
public final class LogReader implements Closeable {

    private final Disk disk;
    private final NodeIdentity identity;
    private final TreeSet<Long> bases = new TreeSet<>();

    private final OpenFiles<Long> openFiles;
    private boolean closed;

    public LogReader(Disk disk, NodeIdentity identity, List<SegmentHeader> segments) {
        this.disk = disk;
        this.identity = identity;
        this.openFiles = new OpenFiles<>(disk, FileNames::segment);
        segments.forEach(segment -> bases.add(segment.base()));
    }

    /** The base offsets of all segments except the active one. */
    synchronized List<Long> finishedSegments() {
        return bases.isEmpty() ? List.of() : List.copyOf(bases.headSet(bases.last()));
    }

    synchronized boolean hasSegment(long base) {
        return bases.contains(base);
    }

    /** The base offset of the next segment, if there is one. */
    synchronized Optional<Long> segmentAfter(long base) {
        return Optional.ofNullable(bases.higher(base));
    }

    public synchronized void addSegment(long base) {
        bases.add(base);
    }

    /** Closes and stops tracking the segments before the one that begins at this log offset. */
    synchronized void dropSegmentsBefore(long base) throws IOException {
        bases.headSet(base).clear();
        for (long open : openFiles.keys()) {
            if (open < base) {
                openFiles.close(open);
            }
        }
    }

    /** Reads and verifies these ranges of entries. */
    public List<EntryRun> read(List<RunIndex.Range> ranges) throws IOException {
        List<EntryRun> runs = new ArrayList<>(ranges.size());
        for (RunIndex.Range range : ranges) {
            EntryRun whole = range.staged().isPresent() ? range.staged().get() : readRun(range);
            runs.add(whole.slice(range.from(), range.to()));
        }
        return runs;
    }

    private EntryRun readRun(RunIndex.Range range) throws IOException {
        ByteBuffer record = readRecord(range);
        return RecordHeader.decode(record, 0, range.offset(), identity.storeId())
                .filter(header -> header.length() == range.length())
                .flatMap(header -> header.runOf(record.slice(RecordHeader.BYTES, record.limit() - RecordHeader.BYTES)))
                .orElseThrow(() -> corrupt(range));
    }

    private synchronized ByteBuffer readRecord(RunIndex.Range range) throws IOException {
        if (closed) {
            throw new IOException("the log reader is closed");
        }
        Long base = bases.floor(range.offset());
        if (base == null) {
            throw new StorageException("entry " + range.from() + " was compacted into a snapshot during the read");
        }
        try {
            ByteBuffer record = ByteBuffer.allocate(RecordHeader.BYTES + range.length());
            return BadBlocks.read(openFiles.open(base), record, range.offset() - base);
        } catch (IOException e) {
            openFiles.close(base);
            throw e;
        }
    }

    private CorruptionException corrupt(RunIndex.Range range) {
        Long base = bases.floor(range.offset());
        long start = base == null ? 0 : base;
        return Corruption.of(
                disk, FileNames.segment(start), range.offset() - start, range.from(), "the log record is corrupt");
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        openFiles.close();
    }
}
