package io.balsa.raft.storage.file.io;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.balsa.raft.internal.shared.io.FileAccess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The file locks of this process. Thread-safe.
 *
 * <p>POSIX drops a process's lock when the process closes <em>any</em> descriptor of the file. This class therefore
 * never reopens a file that it has locked, and never closes a channel whose file is locked by other code in the JVM
 * (ADR 53).
 */
public final class FileLocks {

    /** A server locks exclusively. An inspection takes a shared lock, which needs no write permission. */
    public enum Mode {
        EXCLUSIVE,
        SHARED
    }

    private record Attempt(Object fileKey, Mode mode) {}

    private static final Map<Object, FileChannel> HELD = new HashMap<>();

    /**
     * Channels that found the file locked by another class loader or by the application. Closing one would drop that
     * lock, so they stay open, and the next attempt reuses them.
     */
    private static final Map<Attempt, FileChannel> KEPT_OPEN = new HashMap<>();

    private FileLocks() {}

    /** Creates a missing lock file. It holds the monitor, because closing the new file would release a lock taken meanwhile. */
    public static synchronized void createIfMissing(Path file, FileAccess access) throws IOException {
        if (Files.notExists(file)) {
            access.open(file, StandardOpenOption.CREATE, WRITE).close();
        }
    }

    /** Locks the file, or returns empty if it is in use. */
    public static synchronized Optional<Closeable> tryLock(Path file, Mode mode) throws IOException {
        Object key = keyOf(file);
        if (HELD.containsKey(key)) {
            return Optional.empty();
        }
        Attempt attempt = new Attempt(key, mode);
        FileChannel keptOpen = KEPT_OPEN.remove(attempt);
        FileChannel channel = keptOpen == null ? open(file, mode) : keptOpen;
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, mode == Mode.SHARED) != null) {
                HELD.put(key, channel);
                return Optional.of(() -> release(key, channel));
            }
            channel.close();
        } catch (OverlappingFileLockException _) {
            KEPT_OPEN.put(attempt, channel);
        } catch (IOException | RuntimeException | Error e) {
            Closing.after(e, channel);
            throw e;
        }
        return Optional.empty();
    }

    private static FileChannel open(Path file, Mode mode) throws IOException {
        return mode == Mode.SHARED ? FileChannel.open(file, READ) : FileChannel.open(file, READ, WRITE);
    }

    private static synchronized void release(Object key, FileChannel channel) throws IOException {
        HELD.remove(key, channel);
        channel.close();
    }

    /** Device and inode; on systems without them, the real path. */
    public static Object keyOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath() : key;
    }
}
