package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.IoCall;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The disk that snapshots are written to. When it is full, a write borrows from the store's reserved space and retries
 * (ADR 84).
 */
record DiskWithReserve(Disk disk, Lender lender) implements Disk {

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
        return new BorrowingFile(this, borrowing(() -> disk.create(name)));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new BorrowingFile(this, disk.open(name));
    }

    @Override
    public boolean linkFrom(Path source, String name) throws IOException {
        return borrowing(() -> disk.linkFrom(source, name));
    }

    @Override
    public void createDirectory() throws IOException {
        disk.createDirectory();
    }

    @Override
    public Optional<Closeable> lock(String name) throws IOException {
        return disk.lock(name);
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.syncDirectory();
    }

    @Override
    public Optional<Object> fileKey(String name) throws IOException {
        return disk.fileKey(name);
    }

    @Override
    public boolean isFull(IOException failure) {
        return disk.isFull(failure);
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    /** Retries only writes, because a repeated sync could falsely succeed. */
    private record BorrowingFile(DiskWithReserve disk, DiskFile file) implements DiskFile {

        @Override
        public int write(ByteBuffer from, long position) throws IOException {
            int start = from.position();
            return disk.borrowing(() -> file.write(from.position(start), position));
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return file.read(into, position);
        }

        @Override
        public void preallocate(long size) throws IOException {
            file.preallocate(size);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
