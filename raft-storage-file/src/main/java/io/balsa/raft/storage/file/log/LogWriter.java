package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.HeaderChecksum;
import io.balsa.raft.storage.file.directory.NewFile;
import io.balsa.raft.storage.file.directory.Preallocation;
import io.balsa.raft.storage.file.directory.Reserve;
import io.balsa.raft.storage.file.io.Closing;
import io.balsa.raft.storage.file.io.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends records to the log. They are staged in a direct buffer and written when it is full or a sync is due, so a
 * batch costs one write and one sync. Not thread-safe.
 */
final class LogWriter implements Closeable {

    private static final int STAGING_BYTES = 256 * 1024;
    private static final ByteBuffer PADDING = ByteBuffer.allocate(RecordHeader.ALIGNMENT);

    private final Disk disk;
    private final NodeIdentity identity;
    private final long segmentBytes;
    private final RunIndex index;
    private final LogSegments segments;
    private final SpareSegments spares;
    private final ByteBuffer staging;
    private final Reserve reserve;
    private final Reserve electionReserve;
    private final Preallocation preallocation;
    private final HeaderChecksum checksum;
    private final ByteBuffer headerBytes = ByteBuffer.allocate(RecordHeader.BYTES);

    private DiskFile file;
    private long base; // the log offset at which the active segment begins
    private long writePosition; // the file position of the next write
    private long allocated; // size of the file
    private boolean hasUnsyncedWrites;
    private int chain;
    private long synced; // the log offset up to which the log is durable
    private LogPosition last;

    /** Creates a writer that appends at the end of the recovered log. */
    LogWriter(Disk disk, NodeIdentity identity, long segmentBytes, RecoveredLog log, LogSegments segments)
            throws IOException {
        this.disk = disk;
        this.identity = identity;
        this.segmentBytes = segmentBytes;
        this.index = log.index();
        this.segments = segments;
        this.spares = segments.spares();
        this.staging = ByteBuffer.allocateDirect((int) Math.min(STAGING_BYTES, segmentBytes));
        this.reserve = new Reserve(disk, FileNames.RESERVE, Preallocation.reserve(segmentBytes));
        this.electionReserve = Reserve.forElections(disk, Preallocation.electionReserve(segmentBytes));
        this.preallocation = new Preallocation(segmentBytes);
        this.checksum = new HeaderChecksum(identity.storeId());
        this.base = log.active().base();
        this.writePosition = log.end() - base;
        this.chain = log.chain();
        this.synced = log.end();
        this.last = log.summary().last();
        this.file = disk.open(FileNames.segment(base));
        this.allocated = sizeOf(file);
    }

    private static long sizeOf(DiskFile file) throws IOException {
        try {
            return file.size();
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, file);
            throw e;
        }
    }

    /** Log offset up to which the log is durable. */
    long synced() {
        return synced;
    }

    /** Whether the reserve files exist or can be created. They let writes in flight finish on a full disk. */
    boolean hasRoom(long hardStateVersion) throws IOException {
        boolean available = ensureReserves();
        while (!available && spares.release()) {
            available = ensureReserves();
        }
        if (!available && Preallocation.exceedsSegment(allocated, segmentBytes)) {
            endOversizedSegment(hardStateVersion);
        }
        return available;
    }

    /** Compaction never deletes the active segment, and on a full disk no command arrives that would end it. */
    private void endOversizedSegment(long hardStateVersion) throws IOException {
        try {
            continueInNextSegment(last, hardStateVersion);
        } catch (DiskFullException _) {
            // The next check tries again.
        }
    }

    private boolean ensureReserves() throws IOException {
        return electionReserve.ensure() && reserve.ensure();
    }

    /** Releases some space for a snapshot, and returns whether there was any. Any thread may call it. */
    boolean releaseForSnapshot() throws IOException {
        return spares.release() || reserve.releasePart();
    }

    /**
     * Appends a run. Disk space is allocated first, for the run and for a CONTINUED or CLOSED record after it.
     *
     * @throws DiskFullException if the disk is full; the log is unchanged
     */
    void append(EntryRun run, long hardStateVersion) throws IOException {
        assert run.firstIndex() <= last.index() + 1 : run + " must follow or replace entries up to " + last;
        try {
            allocate(run, hardStateVersion);
        } catch (DiskFullException e) {
            if (!Preallocation.mayUseElectionReserve(run)) {
                throw e;
            }
            electionReserve.grow(file, position() + RecordHeader.recordBytes(run.sizeBytes()) + RecordHeader.BYTES);
            allocated = file.size();
        }
        assert position() + RecordHeader.recordBytes(run.sizeBytes()) + RecordHeader.BYTES <= allocated
                : "the segment should have space for " + run + " and for the record that ends it";
        long offset = end();
        index.addStaged(run, offset);
        RecordHeader header = new RecordHeader(
                RecordKind.RUN, run.sizeBytes(), offset, synced, hardStateVersion, chain, run.checksum());
        stageHeader(header);
        stage(run.encoded(), run.sizeBytes());
        stage(PADDING, (int) (header.recordBytes() - RecordHeader.BYTES - run.sizeBytes()));
        last = run.lastPosition();
        if (!staging.hasRemaining() || run.sizeBytes() >= staging.capacity()) {
            flush();
        }
    }

    private void allocate(EntryRun run, long hardStateVersion) throws IOException {
        boolean hasRecords = position() > SegmentHeader.BYTES;
        if (hasRecords && position() + RecordHeader.recordBytes(run.sizeBytes()) > segmentBytes) {
            continueInNextSegment(last, hardStateVersion);
        }
        ensureCapacity(RecordHeader.recordBytes(run.sizeBytes()));
    }

    /** Makes all records durable. */
    void sync() throws IOException {
        flush();
        if (hasUnsyncedWrites) {
            file.force();
            hasUnsyncedWrites = false;
            preallocation.onSync(end() - synced);
        }
        synced = end();
    }

    /**
     * Durably appends the CLOSED record of a clean shutdown.
     *
     * @throws DiskFullException if the disk is too full for it; all earlier records are durable
     */
    void markClosed(long hardStateVersion) throws IOException {
        spares.releaseAll();
        reserve.release();
        sync();
        ensureCapacity(0);
        stageHeader(emptyRecord(RecordKind.CLOSED, hardStateVersion));
        sync();
    }

    /**
     * Durably drops all entries, so that the log begins after this position.
     *
     * @throws DiskFullException if the disk is full; the log is unchanged
     */
    void restartAfter(LogPosition position, long hardStateVersion) throws IOException {
        continueInNextSegment(position, hardStateVersion);
        index.restartAfter(position.index());
        last = position;
    }

    /**
     * Starts the next segment. First the new segment is made durable, then the CONTINUED record that points to it. Only
     * after that are records written to the new segment. Recovery can therefore treat a CONTINUED record without its
     * segment as corruption, and likewise records in a segment that no CONTINUED record points to.
     *
     * @throws DiskFullException if the disk is too full for the segment and the record; the log is unchanged
     */
    private void continueInNextSegment(LogPosition previousEntry, long hardStateVersion) throws IOException {
        assert last.index() == index.lastIndex()
                : "the writer ends at " + last + ", so the index should too, not at " + index.lastIndex();
        sync();
        trimUnusedSpace();
        ensureCapacity(0); // a CLOSED record may have used the space kept for the CONTINUED record
        RecordHeader emptyRecord = emptyRecord(RecordKind.CONTINUED, hardStateVersion);
        int nextChain = RecordHeader.chainValueOf(emptyRecord.encode(headerBytes, checksum));
        SegmentHeader header = new SegmentHeader(identity, end() + emptyRecord.recordBytes(), previousEntry, nextChain);
        String name = FileNames.segment(header.base());
        DiskFile next = prepare(name, header);
        try {
            NewFile.publish(disk, name);
            disk.syncDirectory();
            stageHeader(emptyRecord);
            sync();
            segments.add(header);
            file.close();
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, next);
            throw e;
        }
        assert synced == header.base()
                : "the log should be durable up to the next segment at " + header.base() + ", not up to " + synced;
        file = next;
        base = header.base();
        writePosition = SegmentHeader.BYTES;
        allocated = next.size();
        synced = end();
    }

    /** Gives back the space of a record that was larger than a segment, and that a crash has torn. */
    private void trimUnusedSpace() throws IOException {
        long needed = position() + RecordHeader.BYTES;
        if (Preallocation.exceedsSegment(allocated, Math.max(needed, segmentBytes))) {
            file.truncate(needed);
            allocated = needed;
        }
    }

    /** Creates the next segment under its temporary name. No later step can fail for lack of space. */
    private DiskFile prepare(String name, SegmentHeader header) throws IOException {
        while (true) {
            try {
                return spares.moveTo(name)
                        ? NewFile.overwrite(disk, name, header.inReusedFile().encode(), segmentBytes)
                        : NewFile.prepare(disk, name, header.encode(), Preallocation.initialSegmentBytes(segmentBytes));
            } catch (DiskFullException e) {
                if (!releaseSpace()) {
                    throw e;
                }
            }
        }
    }

    /** Grows the segment to fit a record of this size and one record without a body. */
    private void ensureCapacity(long recordBytes) throws IOException {
        long needed = position() + recordBytes + RecordHeader.BYTES;
        while (needed > allocated) {
            long size = preallocation.nextSize(allocated, needed);
            try {
                file.preallocate(size);
                allocated = size;
            } catch (IOException e) {
                if (!disk.isFull(e)) {
                    throw e;
                }
                file.truncate(allocated); // release the partial allocation, which other files may need
                if (!releaseSpace()) {
                    throw new DiskFullException(e);
                }
            }
        }
    }

    /** Releases a spare segment or, if none is left, the reserve. Returns false if there was nothing to release. */
    private boolean releaseSpace() throws IOException {
        segments.removeObsolete();
        return spares.release() || reserve.release();
    }

    private RecordHeader emptyRecord(RecordKind kind, long hardStateVersion) {
        return new RecordHeader(kind, 0, end(), synced, hardStateVersion, chain, 0);
    }

    private void stageHeader(RecordHeader header) throws IOException {
        assert header.offset() == end() && header.chain() == chain
                : header + " should continue the log, which ends at " + end();
        assert header.offset() % RecordHeader.ALIGNMENT == 0 : header + " should be aligned";
        assert header.synced() <= header.offset() : header + " can vouch only for earlier records";
        ByteBuffer encoded = header.encode(headerBytes, checksum);
        chain = RecordHeader.chainValueOf(encoded);
        stage(encoded, RecordHeader.BYTES);
    }

    private void stage(ByteBuffer bytes, int count) throws IOException {
        int from = 0;
        while (from < count) {
            if (!staging.hasRemaining()) {
                write();
            }
            int length = Math.min(count - from, staging.remaining());
            staging.put(staging.position(), bytes, from, length).position(staging.position() + length);
            from += length;
        }
    }

    private void flush() throws IOException {
        if (staging.position() > 0) {
            write();
        }
        index.onFlushed();
    }

    private void write() throws IOException {
        long endOfStaged = position();
        assert endOfStaged <= allocated
                : "a write up to " + endOfStaged + " should stay within the " + allocated + " allocated bytes";
        hasUnsyncedWrites = true;
        file.writeAll(staging.flip(), writePosition);
        writePosition = endOfStaged;
        staging.clear();
    }

    /** The file position of the next record. */
    private long position() {
        return writePosition + staging.position();
    }

    private long end() {
        return base + position();
    }

    @Override
    public void close() throws IOException {
        file.close(); // after a failure the reserve file remains, and the next startup deletes it
    }
}
