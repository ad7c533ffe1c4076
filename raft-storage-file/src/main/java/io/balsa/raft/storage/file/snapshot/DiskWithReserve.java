package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import io.balsa.raft.storage.file.io.ForwardingFile;
import io.balsa.raft.storage.file.io.IoCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The disk that snapshots are written to. When it is full, a write borrows from the store's reserved space and retries
 * (ADR 84).
 */
final class DiskWithReserve extends ForwardingDisk {

    private final Lender lender;

    DiskWithReserve(Disk disk, Lender lender) {
        super(disk);
        this.lender = lender;
    }

    @FunctionalInterface
    interface Lender {
        /** Releases some disk space, and returns false if there is none left to release. */
        boolean freeSpace() throws IOException;
    }

    private <T> T borrowing(IoCall<T> allocation) throws IOException {
        while (true) {
            try {
                return allocation.run();
            } catch (IOException e) {
                if (!disk.isFull(e)) {
                    throw e;
                }
                if (!lender.freeSpace()) {
                    return allocation
                            .run(); // retry once: the log thread's space check may have filled the disk briefly
                }
            }
        }
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return borrowing(() -> super.create(name));
    }

    @Override
    public boolean linkFrom(Path source, String name) throws IOException {
        return borrowing(() -> disk.linkFrom(source, name));
    }

    /** Retries only writes, because a repeated sync could falsely succeed. */
    @Override
    protected DiskFile wrap(String name, DiskFile file) {
        return new ForwardingFile(file) {
            @Override
            public int write(ByteBuffer from, long position) throws IOException {
                int start = from.position();
                return borrowing(() -> file.write(from.position(start), position));
            }
        };
    }
}
