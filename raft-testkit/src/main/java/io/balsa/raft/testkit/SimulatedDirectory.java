package io.balsa.raft.testkit;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A subdirectory of a {@link SimulatedDisk}: the files whose names begin with {@code prefix}, which ends in a slash. */
record SimulatedDirectory(SimulatedDisk disk, String prefix) implements Disk {

    @Override
    public void createDirectory() throws IOException {
        disk.createDirectory(prefix);
    }

    @Override
    public Disk directory(String name) {
        return disk.directory(prefix + name);
    }

    @Override
    public void deleteDirectory() throws IOException {
        disk.deleteDirectory(prefix);
    }

    @Override
    public Optional<Closeable> lock(String name) throws IOException {
        disk.requireDirectory(prefix);
        return disk.lock(prefix + name);
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list(prefix);
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return disk.create(prefix + name);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return disk.open(prefix + name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(prefix + from, prefix + to);
    }

    @Override
    public boolean linkFrom(Path source, String name) throws IOException {
        return disk.linkFrom(source, prefix + name);
    }

    @Override
    public boolean linkTo(String name, Path target) throws IOException {
        return disk.linkTo(prefix + name, target);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(prefix + name);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.syncDirectory(prefix);
    }

    @Override
    public Optional<Object> fileKey(String name) throws IOException {
        return disk.fileKey(prefix + name);
    }

    @Override
    public String toString() {
        return disk + "/" + prefix;
    }
}
