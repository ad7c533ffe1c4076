package io.balsa.raft.sqlite.copy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory for temporary copies, with the lock that keeps a second node off the database. Not thread-safe. */
public final class ScratchDirectory implements AutoCloseable {

    // Closing a second channel to a lock file would release this process's lock.
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Path copies;
    private @Nullable Path claimed;
    private @Nullable FileChannel lock;
    private long copyCount;

    public ScratchDirectory(Path directory) {
        this.directory = directory;
        this.copies = directory.resolve("copies");
    }

    /** Takes the lock and deletes what a crash left. */
    public void lock() throws IOException {
        Files.createDirectories(copies);
        Path real = directory.toRealPath();
        if (!LOCKED.add(real)) {
            throw new IOException("another node in this process uses it");
        }
        claimed = real;
        lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            throw new IOException("another process uses it");
        }
        delete(copies);
        Files.createDirectories(copies);
    }

    public Path nextPath() {
        return copies.resolve(Long.toString(++copyCount));
    }

    public static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
        if (claimed != null) {
            LOCKED.remove(claimed);
            claimed = null;
        }
    }
}
