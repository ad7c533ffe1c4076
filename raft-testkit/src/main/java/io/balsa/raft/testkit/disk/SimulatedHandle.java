package io.balsa.raft.testkit.disk;

import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/** An open file of a {@link SimulatedDisk}. */
final class SimulatedHandle implements DiskFile {

    private final SimulatedDisk disk;
    private final String name;
    private final SimulatedFile file;
    private final long openedInIncarnation;
    private boolean closed;

    SimulatedHandle(SimulatedDisk disk, String name, SimulatedFile file) {
        this.disk = disk;
        this.name = name;
        this.file = file;
        this.openedInIncarnation = disk.incarnation();
    }

    private void requireUsable() throws IOException {
        disk.requirePowerOn();
        if (openedInIncarnation != disk.incarnation()) {
            throw new IOException("the process that opened " + name + " is gone");
        }
        if (closed) {
            throw new ClosedChannelException();
        }
    }

    private static void requireOffset(long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("negative offset " + offset);
        }
    }

    private static void requireSupportedSize(long size) throws IOException {
        if (size > Integer.MAX_VALUE) {
            throw new IOException("File too large");
        }
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        requireOffset(position);
        requireUsable();
        disk.injectFault(Operation.READ, name, _ -> {});
        int maxBytes = disk.bytesToTransfer(Operation.READ, name, into.remaining());
        return file.read(
                into,
                (int) Math.min(position, Integer.MAX_VALUE),
                position < file.size() ? file.badBlocks().readableBytes(position, maxBytes) : maxBytes);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        requireOffset(position);
        requireUsable();
        disk.injectFault(Operation.WRITE, name, fraction -> write(from, position, (int) (fraction * from.remaining())));
        file.badBlocks().overwrite(position, from.remaining(), file.size());
        return write(from, position, disk.bytesToTransfer(Operation.WRITE, name, from.remaining()));
    }

    private int write(ByteBuffer from, long position, int length) throws IOException {
        if (length <= 0) {
            return 0;
        }
        requireSupportedSize(position + length);
        int fitting = (int) Math.min(length, disk.allowedSize(file, position + length) - position);
        if (fitting <= 0) {
            throw SimulatedDisk.noSpace();
        }
        byte[] bytes = new byte[fitting];
        from.get(bytes);
        disk.write(file, (int) position, bytes);
        return fitting;
    }

    @Override
    public void preallocate(long size) throws IOException {
        requireUsable();
        disk.injectFault(
                Operation.WRITE, name, fraction -> grow(file.size() + (long) (fraction * (size - file.size()))));
        grow(size);
    }

    private void grow(long size) throws IOException {
        long fitting = disk.allowedSize(file, size);
        requireSupportedSize(fitting);
        if (fitting > file.size()) {
            disk.grow(file, (int) fitting);
        }
        if (fitting < size) {
            throw SimulatedDisk.noSpace();
        }
    }

    @Override
    public void force() throws IOException {
        requireUsable();
        try {
            disk.runAtomic(Operation.FORCE, name, () -> disk.force(file));
        } catch (IOException e) {
            // Linux marks the pages clean even so, and a second sync succeeds without writing them.
            file.dropPending();
            throw e;
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        requireUsable();
        requireOffset(size);
        disk.runAtomic(Operation.WRITE, name, () -> {
            if (size < file.size()) {
                disk.truncate(file, (int) size);
            }
        });
    }

    @Override
    public long size() throws IOException {
        requireUsable();
        return file.size();
    }

    @Override
    public void close() {
        if (!closed && openedInIncarnation == disk.incarnation()) {
            disk.onClosed(file);
        }
        closed = true;
    }
}
