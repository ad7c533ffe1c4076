package io.balsa.raft.testkit.world;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Passes calls to another disk, and lets a subclass skip, delay or fail each sync. It makes no hard links, and emulates
 * subdirectories with name prefixes.
 */
public abstract class SyncFilterDisk implements Disk {

    private static final String DIRECTORY = ".";

    private final Disk disk;

    protected SyncFilterDisk(Disk disk) {
        this.disk = disk;
    }

    /** The underlying sync. */
    public interface Sync {
        void run() throws IOException;
    }

    /** Runs or skips the sync of the named file, or of the directory. */
    protected abstract void sync(String name, Sync sync) throws IOException;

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
    public DiskFile create(String name) throws IOException {
        return new Handle(name, disk.create(name));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new Handle(name, disk.open(name));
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
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        sync(DIRECTORY, disk::syncDirectory);
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    private final class Handle implements DiskFile {

        private final String name;
        private final DiskFile file;

        Handle(String name, DiskFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return file.read(into, position);
        }

        @Override
        public int write(ByteBuffer from, long position) throws IOException {
            return file.write(from, position);
        }

        @Override
        public void preallocate(long size) throws IOException {
            file.preallocate(size);
        }

        @Override
        public void force() throws IOException {
            sync(name, file::force);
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
