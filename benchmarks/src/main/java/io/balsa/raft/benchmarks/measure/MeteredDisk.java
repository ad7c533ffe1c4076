package io.balsa.raft.benchmarks.measure;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A disk wrapper that meters syncs and writes, excluding preallocation. */
public record MeteredDisk(Disk disk, SyncMeter meter) implements Disk {

    private record MeteredFile(DiskFile file, SyncMeter meter) implements DiskFile {

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return file.read(into, position);
        }

        @Override
        public int write(ByteBuffer from, long position) throws IOException {
            int written = file.write(from, position);
            meter.wrote(written);
            return written;
        }

        @Override
        public void preallocate(long size) throws IOException {
            file.preallocate(size);
        }

        @Override
        public void force() throws IOException {
            meter.measure(file::force);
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

    @Override
    public void createDirectory() throws IOException {
        disk.createDirectory();
    }

    @Override
    public Disk directory(String name) {
        return new MeteredDisk(disk.directory(name), meter);
    }

    @Override
    public void deleteDirectory() throws IOException {
        disk.deleteDirectory();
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
        return new MeteredFile(disk.create(name), meter);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new MeteredFile(disk.open(name), meter);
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
    public boolean linkFrom(Path source, String name) throws IOException {
        return disk.linkFrom(source, name);
    }

    @Override
    public boolean linkTo(String name, Path target) throws IOException {
        return disk.linkTo(name, target);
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
    public void syncDirectory() throws IOException {
        meter.measure(disk::syncDirectory);
    }

    @Override
    public String toString() {
        return disk.toString();
    }
}
