package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Emulates a subdirectory on a disk that has none, by prefixing the file names. */
public record PrefixedDisk(Disk disk, String prefix, Consumer<IOException> onSyncFailure) implements Disk {

    @Override
    public void createDirectory() throws IOException {
        disk.createDirectory();
    }

    @Override
    public Optional<Closeable> lock(String name) throws IOException {
        return disk.lock(prefix + name);
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .toList();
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
        try {
            disk.syncDirectory();
        } catch (IOException e) {
            onSyncFailure.accept(e);
            throw e;
        }
    }

    @Override
    public Optional<Object> fileKey(String name) throws IOException {
        return disk.fileKey(prefix + name);
    }

    @Override
    public boolean isFull(IOException failure) {
        return disk.isFull(failure);
    }

    @Override
    public String toString() {
        return disk + "/" + prefix + "*";
    }
}
