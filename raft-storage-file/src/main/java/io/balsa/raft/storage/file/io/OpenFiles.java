package io.balsa.raft.storage.file.io;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A small cache of open files that closes the least recently used one. Not thread-safe. */
public final class OpenFiles<K> implements Closeable {

    private static final int MAX_OPEN = 8;

    private final Disk disk;
    private final Function<K, String> nameOf;
    private final Map<K, DiskFile> files = new LinkedHashMap<>(MAX_OPEN, 0.75f, true);

    public OpenFiles(Disk disk, Function<K, String> nameOf) {
        this.disk = disk;
        this.nameOf = nameOf;
    }

    public DiskFile open(K key) throws IOException {
        DiskFile file = files.get(key);
        if (file == null) {
            if (files.size() == MAX_OPEN) {
                close(files.keySet().iterator().next());
            }
            file = disk.open(nameOf.apply(key));
            files.put(key, file);
        }
        return file;
    }

    public List<K> keys() {
        return List.copyOf(files.keySet());
    }

    public void close(K key) throws IOException {
        DiskFile file = files.remove(key);
        if (file != null) {
            file.close();
        }
    }

    @Override
    public void close() throws IOException {
        Closing.all(files.values());
        files.clear();
    }
}
