package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads the records of a {@linkplain RunIndex stretch}. It computes no checksum, so the caller must verify each
 * record that it uses. A read that continues the previous one starts where that one ended. Not thread-safe.
 */
final class StretchCursor {

    private static final int WINDOW_BYTES = 64 * 1024;

    /** What must be read of a record to skip it. */
    private static final int HEAD_BYTES = RecordHeader.BYTES + EntryRun.HEADER_BYTES;

    // Positions in a record, from the encoding that EntryRun specifies.
    private static final int FIRST_INDEX_AT = RecordHeader.BYTES + 8;
    private static final int COUNT_AT = RecordHeader.BYTES + 24;

    private ByteBuffer window = ByteBuffer.allocate(0); // most logs never have a stretch
    private long windowOffset;
    private @Nullable DiskFile file;
    private long base;
    private long end; // of the stretch
    private long expectedEnd; // of the wanted records; only sizes the first read from the file
    private long offset;
    private long index;

    // The record after the last verified one. An open log never uses an offset twice, so this stays true.
    private long resumeOffset = -1;
    private long resumeIndex;

    /** The log offset of the current record. */
    long offset() {
        return offset;
    }

    /** The entry with which the current record must begin. */
    long index() {
        return index;
    }

    /**
     * Moves to the record with the range's first entry, or to an earlier one if that may be corrupt.
     *
     * @param base the log offset at which the file begins
     * @param wantedBytes the size of the runs after which the caller stops
     */
    void seek(DiskFile file, long base, RunIndex.InStretch range, long wantedBytes) throws IOException {
        this.file = file;
        this.base = base;
        end = range.end();
        boolean resumes = resumeOffset >= range.offset() && resumeOffset < end && resumeIndex <= range.from();
        offset = resumes ? resumeOffset : range.offset();
        index = resumes ? resumeIndex : range.firstIndex();
        double entryBytes = (double) (end - offset) / (range.lastIndex() - index + 1);
        double bytesBefore = entryBytes * (range.from() - index);
        double bytesWanted = Math.min(entryBytes * (range.to() - range.from()), 3.0 * wantedBytes) + entryBytes;
        expectedEnd = offset + (long) (1.25 * (bytesBefore + bytesWanted)) + HEAD_BYTES;
        window.limit(0);
        skipTo(range.from());
    }

    private void skipTo(long entry) throws IOException {
        long previousOffset = offset;
        long previousIndex = index;
        while (true) {
            int at = load(HEAD_BYTES);
            int length = bodyBytesAt(at);
            if (length < 0 || window.getLong(at + FIRST_INDEX_AT) != index) {
                // Either this record is corrupt, or the previous one has misled the search.
                offset = previousOffset;
                index = previousIndex;
                return;
            }
            long nextIndex = index + (window.getInt(at + COUNT_AT) & EntryRun.MAX_COUNT);
            if (nextIndex > entry) {
                return;
            }
            previousOffset = offset;
            previousIndex = index;
            offset += RecordHeader.recordBytes(length);
            index = nextIndex;
        }
    }

    /** The bytes of the current record without its padding, in a new buffer; none if its size is corrupt. */
    ByteBuffer record() throws IOException {
        int length = bodyBytesAt(load(HEAD_BYTES));
        if (length < 0) {
            return ByteBuffer.allocate(0);
        }
        int bytes = RecordHeader.BYTES + length;
        ByteBuffer record = ByteBuffer.allocate(bytes);
        if (bytes > WINDOW_BYTES) {
            return BadBlocks.read(Objects.requireNonNull(file), record, offset - base);
        }
        int at = load(bytes);
        int available = Math.min(bytes, window.limit() - at);
        return record.put(0, window, at, available).limit(available);
    }

    /** Moves past the current record, which holds this verified run. */
    void pass(EntryRun run) {
        offset += RecordHeader.recordBytes(run.sizeBytes());
        index = run.lastIndex() + 1;
        resumeOffset = offset;
        resumeIndex = index;
    }

    /** The size of the current record's body, if its header and its run agree on one that fits; otherwise -1. */
    private int bodyBytesAt(int at) {
        if (window.limit() - at < HEAD_BYTES) {
            return -1;
        }
        int length = RecordHeader.lengthAt(window, at);
        boolean isPlausible = length > EntryRun.HEADER_BYTES
                && length == window.getInt(at + RecordHeader.BYTES + EntryRun.LENGTH_AT)
                && offset + RecordHeader.recordBytes(length) <= end;
        return isPlausible ? length : -1;
    }

    /** Brings the first bytes of the current record into the window, as far as they exist, and returns their position. */
    private int load(int bytes) throws IOException {
        if (offset < windowOffset || offset + bytes > windowOffset + window.limit()) {
            if (window.capacity() == 0) {
                window = ByteBuffer.allocateDirect(WINDOW_BYTES);
            }
            long until = offset + bytes <= expectedEnd ? Math.min(expectedEnd, end) : end;
            window.clear().limit((int) Math.min(WINDOW_BYTES, until - offset));
            BadBlocks.read(Objects.requireNonNull(file), window, offset - base);
            windowOffset = offset;
        }
        return (int) (offset - windowOffset);
    }
}
