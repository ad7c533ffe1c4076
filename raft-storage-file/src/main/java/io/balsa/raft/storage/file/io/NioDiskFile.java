package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** A {@link DiskFile} backed by a {@link FileChannel}. */
public final class NioDiskFile implements DiskFile {

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 * 1024).asReadOnlyBuffer();

    private final FileChannel channel;

    public NioDiskFile(FileChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return channel.read(into, position);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        return channel.write(from, position);
    }

    @Override
    public void preallocate(long size) throws IOException {
        long end = channel.size();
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
