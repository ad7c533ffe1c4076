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
    private final StretchCursor cursor = new StretchCursor();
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

    /** Reads and verifies these ranges of entries, and stops once their runs reach {@code maxBytes}. */
    public List<EntryRun> read(List<RunIndex.Range> ranges, int maxBytes) throws IOException {
        Batch batch = new Batch(ranges.size(), maxBytes);
        for (int i = 0; i < ranges.size() && !batch.isFull(); i++) {
            RunIndex.Range range = ranges.get(i);
            if (range instanceof RunIndex.InRecord one) {
                batch.add(runIn(readRecord(one), one.offset(), one.from()), one.from(), one.to());
            } else if (range instanceof RunIndex.Staged staged) {
                batch.add(staged.run(), staged.from(), staged.to());
            } else {
                readStretch((RunIndex.InStretch) range, batch);
            }
        }
        return batch.runs;
    }

    private synchronized ByteBuffer readRecord(RunIndex.InRecord range) throws IOException {
        long base = segmentOf(range.offset(), range.from());
        try {
            ByteBuffer record = ByteBuffer.allocate(RecordHeader.BYTES + range.length());
            return BadBlocks.read(openFiles.open(base), record, range.offset() - base);
        } catch (IOException e) {
            openFiles.close(base);
            throw e;
        }
    }

    private synchronized void readStretch(RunIndex.InStretch range, Batch batch) throws IOException {
        long base = segmentOf(range.offset(), range.from());
        try {
            cursor.seek(openFiles.open(base), base, range, batch.missingBytes());
            while (cursor.index() <= range.to() && !batch.isFull()) {
                EntryRun run = runIn(cursor.record(), cursor.offset(), cursor.index());
                if (run.firstIndex() != cursor.index()) {
                    throw corrupt(cursor.offset(), cursor.index());
                }
                if (run.lastIndex() >= range.from()) {
                    batch.add(run, Math.max(range.from(), run.firstIndex()), Math.min(range.to(), run.lastIndex()));
                }
                cursor.pass(run);
            }
        } catch (IOException e) {
            openFiles.close(base);
            throw e;
        }
    }

    private long segmentOf(long offset, long entry) throws IOException {
        if (closed) {
            throw new IOException("the log reader is closed");
        }
        Long base = bases.floor(offset);
        if (base == null) {
            throw new StorageException("entry " + entry + " was compacted into a snapshot during the read");
        }
        return base;
    }

    /** Verifies the record that was read at this log offset, and returns its run. */
    private EntryRun runIn(ByteBuffer record, long offset, long entry) {
        int bodyBytes = record.limit() - RecordHeader.BYTES;
        return RecordHeader.decode(record, 0, offset, identity.storeId())
                .filter(header -> header.length() == bodyBytes)
                .flatMap(header -> header.runOf(record.slice(RecordHeader.BYTES, bodyBytes)))
                .orElseThrow(() -> corrupt(offset, entry));
    }

    private synchronized CorruptionException corrupt(long offset, long entry) {
        Long base = bases.floor(offset);
        long start = base == null ? 0 : base;
        return Corruption.of(disk, FileNames.segment(start), offset - start, entry, "the log record is corrupt");
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        openFiles.close();
    }

    /** The result of one read, which takes at least one run. */
    private static final class Batch {

        private final List<EntryRun> runs;
        private long missingBytes;

        Batch(int expectedRuns, int maxBytes) {
            runs = new ArrayList<>(expectedRuns);
            missingBytes = Math.max(1, maxBytes);
        }

        void add(EntryRun whole, long from, long to) {
            runs.add(whole.slice(from, to));
            missingBytes -= whole.sizeBytes();
        }

        long missingBytes() {
            return missingBytes;
        }

        boolean isFull() {
            return missingBytes <= 0;
        }
    }
}
