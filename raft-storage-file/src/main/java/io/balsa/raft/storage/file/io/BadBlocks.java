package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/**
 * Turns the read errors of one file into corruption (ADR 85): a block that cannot be read on a second attempt is
 * returned as filler bytes, which fail every checksum. The caller must verify what it reads, and never write the filler
 * back. Not thread-safe.
 */
public final class BadBlocks {

    /** The unit in which the page cache reads. Only a write of a whole block succeeds without reading it first. */
    private static final int BYTES = 4096;

    private static final byte FILLER = (byte) 0xbd;

    private final NavigableSet<Long> badBlockStarts = new TreeSet<>();

    /** Like {@link #readAll}, for a caller that treats a read error and a checksum mismatch alike. */
    public static ByteBuffer read(DiskFile file, ByteBuffer into, long position) throws IOException {
        return new BadBlocks().readAll(file, into, position);
    }

    /**
     * Like {@link DiskFile#readAll}.
     *
     * @throws IOException if the handle itself has failed, as after an interrupt
     */
    public ByteBuffer readAll(DiskFile file, ByteBuffer into, long position) throws IOException {
        int start = into.position();
        int limit = into.limit();
        try {
            return file.readAll(into, position);
        } catch (IOException e) {
            long end = Math.min(sizeOrRethrow(e, file), position + limit - start);
            int badBefore = badBlockStarts.size();
            into.limit(limit).position(start);
            for (long at = position; at < end; at = startOf(at) + BYTES) {
                int length = (int) (Math.min(end, startOf(at) + BYTES) - at);
                readBlock(file, into.slice(into.position(), length), at);
                into.position(into.position() + length);
            }
            sizeOrRethrow(e, file); // an interrupt may have closed the handle meanwhile
            if (badBlockStarts.size() > badBefore) {
                LoggerFactory.getLogger("io.balsa.raft")
                        .warn(
                                "cannot read {} block(s) between bytes {} and {}, which count as corrupt: {}; check the disk",
                                badBlockStarts.size() - badBefore,
                                position,
                                end,
                                e.getMessage());
            }
            return into.flip();
        }
    }

    private static long sizeOrRethrow(IOException failure, DiskFile file) throws IOException {
        try {
            return file.size();
        } catch (IOException e) {
            failure.addSuppressed(e);
            throw failure;
        }
    }

    private void readBlock(DiskFile file, ByteBuffer block, long position) {
        if (badBlockStarts.contains(startOf(position)) || !tryRead(file, block.duplicate(), position)) {
            badBlockStarts.add(startOf(position));
            while (block.hasRemaining()) {
                block.put(FILLER);
            }
        }
    }

    private static boolean tryRead(DiskFile file, ByteBuffer block, long position) {
        try {
            file.readAll(block, position);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Writes back the bytes that {@link #readAll} returned, but skips the bad blocks. They were returned as filler, and
     * are not in the page cache.
     */
    public void writeReadable(DiskFile file, ByteBuffer bytes, long position) throws IOException {
        long end = position + bytes.limit();
        long at = position;
        while (at < end) {
            Long bad = badBlockStarts.ceiling(startOf(at));
            long readableTo = bad == null ? end : Math.max(at, Math.min(bad, end));
            file.writeAll(bytes.slice((int) (at - position), (int) (readableTo - at)), at);
            at = bad == null ? end : bad + BYTES;
        }
    }

    private static long startOf(long position) {
        return position / BYTES * BYTES;
    }

    /** Whether a read has failed within this range. */
    public boolean overlaps(long position, long length) {
        Long start = badBlockStarts.ceiling(startOf(position));
        return start != null && start < position + length;
    }

    public boolean isEmpty() {
        return badBlockStarts.isEmpty();
    }

    /** The position after the last bad block; 0 if there is none. */
    public long end() {
        return badBlockStarts.isEmpty() ? 0 : badBlockStarts.last() + BYTES;
    }
}
