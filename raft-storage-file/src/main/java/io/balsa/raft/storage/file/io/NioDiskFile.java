package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A {@link DiskFile} backed by a {@link FileChannel}. */
public final class NioDiskFile implements DiskFile {

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 * 1024).asReadOnlyBuffer();

    /**
     * The JDK reads and writes a heap buffer through a direct one of the same size, which the thread then keeps. A snapshot's block still
     * takes one call.
     */
    private static final int MAX_HEAP_CALL_BYTES = 128 * 1024;

    /** More than an ordinary entry needs. */
    private static final long LARGE_GROWTH_BYTES = 8 * 1024 * 1024;

    private interface Transfer {
        int run(ByteBuffer buffer, long position) throws IOException;
    }

    private final FileChannel channel;
    private final LongSupplier usableBytes;
    private @Nullable IOException failedGrowth; // of the latest large preallocation

    /** @param usableBytes the free space of the file's volume */
    public NioDiskFile(FileChannel channel, LongSupplier usableBytes) {
        this.channel = channel;
        this.usableBytes = usableBytes;
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return transfer(into, position, channel::read);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        return transfer(from, position, channel::write);
    }

    private static int transfer(ByteBuffer buffer, long position, Transfer call) throws IOException {
        if (buffer.isDirect() || buffer.remaining() <= MAX_HEAP_CALL_BYTES) {
            return call.run(buffer, position);
        }
        int done = 0;
        while (buffer.hasRemaining()) {
            int length = Math.min(buffer.remaining(), MAX_HEAP_CALL_BYTES);
            int count = call.run(buffer.slice(buffer.position(), length), position + done);
            if (count <= 0) {
                return done == 0 ? count : done;
            }
            buffer.position(buffer.position() + count);
            done += count;
        }
        return done;
    }

    /**
     * After a large preallocation has failed, the next is tried only if the volume reports enough space. Otherwise each retry would
     * take the remaining space for a moment, and the writes of snapshots and databases could fail.
     */
    @Override
    public void preallocate(long size) throws IOException {
        long end = channel.size();
        if (size - end < LARGE_GROWTH_BYTES) {
            writeZeros(end, size);
            return;
        }
        if (failedGrowth != null && usableBytes.getAsLong() < size - end) {
            throw new DiskFullException(failedGrowth);
        }
        try {
            writeZeros(end, size);
            failedGrowth = null;
        } catch (IOException e) {
            failedGrowth = e;
            throw e;
        }
    }

    private void writeZeros(long from, long size) throws IOException {
        long end = from;
        ByteBuffer zeros = ZEROS.duplicate();
        while (end < size) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), size - end));
            end += channel.write(zeros, end);
        }
    }

    @Override
    public void force() throws IOException {
        // This is fdatasync, which also syncs a changed file size.
        channel.force(false);
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
