package io.balsa.raft.testkit.disk;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A subdirectory of a {@link SimulatedDisk}: the files whose names begin with {@code prefix}, which ends in a slash. */
final class SimulatedDirectory extends ForwardingDisk {

    private final SimulatedDisk root;
    private final String prefix;

    SimulatedDirectory(SimulatedDisk root, String prefix) {
        super(root);
        this.root = root;
        this.prefix = prefix;
    }

    @Override
    protected String storedName(String name) {
        return prefix + name;
    }

    @Override
    public void createDirectory() throws IOException {
        root.createDirectory(prefix);
    }

    @Override
    public Disk directory(String name) {
        return root.directory(prefix + name);
    }

    @Override
    public void deleteDirectory() throws IOException {
        root.deleteDirectory(prefix);
    }

    @Override
    public Optional<Closeable> lock(String name) throws IOException {
        root.requireDirectory(prefix);
        return root.lock(prefix + name);
    }

    @Override
    public List<String> list() throws IOException {
        return root.list(prefix);
    }

    @Override
    public void syncDirectory() throws IOException {
        root.syncDirectory(prefix);
    }

    @Override
    public String toString() {
        return root + "/" + prefix;
    }
}
