package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.Disk;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Emulates a subdirectory on a disk that has none, by prefixing the file names. */
public final class PrefixedDisk extends ForwardingDisk {

    private final String prefix;
    private final Consumer<IOException> onSyncFailure;

    public PrefixedDisk(Disk disk, String prefix, Consumer<IOException> onSyncFailure) {
        super(disk);
        this.prefix = prefix;
        this.onSyncFailure = onSyncFailure;
    }

    public String prefix() {
        return prefix;
    }

    @Override
    protected String storedName(String name) {
        return prefix + name;
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .toList();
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
    public String toString() {
        return disk + "/" + prefix + "*";
    }
}
