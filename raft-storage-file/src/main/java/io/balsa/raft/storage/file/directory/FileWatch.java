package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.file.Disk;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Detects that a file of an open store was deleted or replaced from outside. {@link #check} may run on any thread; the
 * store must {@link #forget} a file before it renames or deletes it.
 */
public final class FileWatch {

    private final Disk disk;
    private final Map<String, Object> keys = new ConcurrentSkipListMap<>();
    private volatile String identityFile = FileNames.IDENTITY;

    public FileWatch(Disk disk) {
        this.disk = disk;
    }

    /** Starts watching a file. The store must keep it open, because some file systems give a closed file a new key. */
    public void watch(String name) throws IOException {
        disk.fileKey(name).ifPresent(key -> keys.put(name, key));
    }

    /** Sets the name of the identity file, which differs during a restore. */
    public void expectIdentityIn(String name) {
        identityFile = name;
    }

    /** Stops watching a file. */
    public void forget(String name) {
        keys.remove(name);
    }

    /** Throws if the identity file is missing, or a watched file was deleted or replaced. */
    public void check() throws IOException {
        if (disk.fileKey(identityFile).isEmpty()) {
            return; // this disk cannot identify files
        }
        for (Map.Entry<String, Object> file : keys.entrySet()) {
            try {
                requireKey(file.getKey(), file.getValue());
            } catch (IOException e) {
                if (file.getValue().equals(keys.get(file.getKey()))) { // otherwise the store removed or replaced it
                    throw e;
                }
            }
        }
    }

    private void requireKey(String name, Object key) throws IOException {
        if (!disk.fileKey(name).equals(Optional.of(key))) {
            throw new IOException(name + " was replaced by another file");
        }
    }
}
