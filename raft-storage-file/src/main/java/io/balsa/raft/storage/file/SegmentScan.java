package io.balsa.raft.storage.file;

import io.balsa.raft.storage.EntryRun;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads a segment from front to back, in pieces. Changes nothing. For one thread. */
final class SegmentScan implements Closeable {

    private static final int FIRST_WINDOW_BYTES = 16 * 1024;
    private static final int MAX_WINDOW_BYTES = 256 * 1024;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocate(FIRST_WINDOW_BYTES).asReadOnlyBuffer();

    private final DiskFile file;
    private final SegmentHeader segment;
    private final long size;
    private final Memory memory;
    private final BadBlocks badBlocks = new BadBlocks();
    private ByteBuffer window = NOTHING;
    private long windowAt;

    /**
     * What several scans, one after another, read into: it becomes larger on the way, so that a small log takes little
     * memory and a large one few reads.
     */
    static final class Memory {

        private ByteBuffer bytes = NOTHING;
        private int windowBytes = FIRST_WINDOW_BYTES;

        private ByteBuffer take(long wanted, long available) {
            int length = (int) Math.min(Math.max(windowBytes, wanted), available);
            windowBytes = Math.min(2 * windowBytes, MAX_WINDOW_BYTES);
            if (bytes.capacity() < length) {
                bytes = ByteBuffer.allocate(length);
            }
            return bytes.clear().limit(length);
        }
    }

    private SegmentScan(DiskFile file, SegmentHeader segment, Memory memory) throws IOException {
        this.file = file;
        this.segment = segment;
        this.memory = memory;
        this.size = file.size();
    }

    static SegmentScan open(Disk disk, SegmentHeader segment, Memory memory) throws IOException {
        DiskFile file = disk.open(FileNames.segment(segment.base()));
        try {
            return new SegmentScan(file, segment, memory);
        } catch (IOException | RuntimeException e) {
            try (file) {
                throw e;
            }
        }
    }

    /** Name of the file. */
    String name() {
        return FileNames.segment(segment.base());
    }

    /** Where in the file this global offset is. */
    long positionOf(long offset) {
        return offset - segment.base();
    }

    /** The header of the record at this global offset, if there is a sound one. */
    Optional<RecordHeader> headerAt(long offset) throws IOException {
        ByteBuffer bytes = bytes(positionOf(offset), RecordHeader.BYTES);
        return RecordHeader.decode(bytes, 0, offset, segment.identity().storeId());
    }

    /** Whether a read error has hit these bytes, which were asked for before. */
    boolean isUnreadable(long offset, long length) {
        return badBlocks.overlaps(positionOf(offset), length);
    }

    /** The global offset after the last bad block that was found; 0 if there is none. */
    long endOfUnreadable() {
        return badBlocks.isEmpty() ? 0 : segment.base() + badBlocks.end();
    }

    /** The chain value of the record at this global offset, which has a sound header. */
    int chainValueAt(long offset) throws IOException {
        return RecordHeader.chainValueOf(bytes(positionOf(offset), RecordHeader.BYTES));
    }

    /**
     * Up to which global offset a crash may have left something behind the end of the log, whose sound record headers are shown to
     * {@code found}. If the file was an earlier segment, it is full of that one's records. Each of them names another offset than
     * the one at which it stands now, so none is ever taken for one of this segment, and only those of this segment count: up to
     * the greatest offset at which a record ends that has a sound header, or one that was begun at the end itself.
     */
    long endOfRemains(long end, Consumer<RecordHeader> found) throws IOException {
        boolean begun = RecordHeader.isBegun(bytes(positionOf(end), RecordHeader.BYTES), end);
        long[] last = {begun ? end + RecordHeader.BYTES : end};
        long endOfBytes = searchFrom(end, header -> {
            last[0] = Math.max(last[0], header.offset() + header.recordBytes());
            found.accept(header);
        });
        return Math.max(segment.reused() ? last[0] : endOfBytes, endOfUnreadable());
    }

    /** The run in the record with this header, if it is whole; good until the next call. */
    Optional<EntryRun> runOf(RecordHeader header) throws IOException {
        long at = positionOf(header.offset());
        if (header.kind() != RecordKind.RUN || at + header.recordBytes() > size) {
            return Optional.empty();
        }
        return RecordBody.decode(header, bytes(at + RecordHeader.BYTES, header.length()));
    }

    /**
     * Shows every sound record header from this global offset on, wherever it stands, to {@code found}.
     *
     * @return the global offset from which on there are only zeros, in whole windows
     */
    long searchFrom(long offset, Consumer<RecordHeader> found) throws IOException {
        long endOfBytes = offset;
        long at = positionOf(offset);
        while (at < size) {
            ByteBuffer bytes = bytes(at, FIRST_WINDOW_BYTES);
            long behind = at + bytes.limit();
            if (bytes.equals(ZEROS.slice(0, bytes.limit()))) {
                at = behind; // as in most of a new segment, so it has to be fast
            } else {
                endOfBytes = segment.base() + behind;
                long next = at + search(bytes, at, found);
                at = behind < size ? next : behind;
            }
        }
        return endOfBytes;
    }

    /** Searches these bytes, and returns the first place in them where a header would not fit any more. */
    private int search(ByteBuffer bytes, long position, Consumer<RecordHeader> found) {
        int at = nextMagic(bytes, 0);
        while (at + RecordHeader.BYTES <= bytes.limit()) {
            RecordHeader.decode(
                            bytes,
                            at,
                            segment.base() + position + at,
                            segment.identity().storeId())
                    .ifPresent(found);
            at = nextMagic(bytes, at + RecordHeader.ALIGNMENT);
        }
        return at;
    }

    /** Apart from what is done then, as the JVM compiles a loop that runs this often at once, with all that is in it. */
    private static int nextMagic(ByteBuffer bytes, int from) {
        int at = from;
        while (at + RecordHeader.BYTES <= bytes.limit() && bytes.getInt(at) != RecordHeader.MAGIC) {
            at += RecordHeader.ALIGNMENT;
        }
        return at;
    }

    /** Is shown what {@link #walkFrom} comes to. */
    interface Visitor {

        /**
         * Here is a record.
         *
         * @param run what stands in it, if it is one of entries and whole; good until this returns
         */
        void visit(RecordHeader header, Optional<EntryRun> run);
    }

    /**
     * Goes from record to record from this global offset on, and where there is none, on to the next that has a sound header.
     * Slower than {@link #searchFrom}, but with the contents.
     */
    void walkFrom(long offset, Visitor visitor) throws IOException {
        long next = offset;
        while (positionOf(next) + RecordHeader.BYTES <= size) {
            Optional<RecordHeader> header = headerAt(next);
            if (header.isPresent()) {
                visitor.visit(header.get(), runOf(header.get()));
            }
            next += header.map(RecordHeader::recordBytes).orElse((long) RecordHeader.ALIGNMENT);
        }
    }

    private ByteBuffer bytes(long position, int length) throws IOException {
        int wanted = (int) Math.max(0, Math.min(length, size - position));
        if (position < windowAt || position + wanted > windowAt + window.limit()) {
            window = badBlocks.readAll(file, memory.take(wanted, Math.max(0, size - position)), position);
            windowAt = position;
        }
        int start = (int) (position - windowAt);
        return window.slice(start, Math.min(wanted, window.limit() - start));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
