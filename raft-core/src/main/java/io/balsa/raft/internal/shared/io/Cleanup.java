package io.balsa.raft.internal.shared.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Removes files that only take space, so that a failure stops nothing (ADR 139). Windows refuses to delete or rename a file
 * while a virus scanner or a backup agent has it open. Thread-safe.
 */
public final class Cleanup {

    private static final int MAX_REMEMBERED = 1024;
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();
    private static final Set<Path> LEFTOVERS = ConcurrentHashMap.newKeySet();

    private Cleanup() {}

    /** Deletes or recycles a file. It must not sync, because a repeated sync could falsely succeed. */
    @FunctionalInterface
    public interface Removal {
        void run() throws IOException;
    }

    /** Returns whether the file is gone. If not, the caller tries again later; only the first failure is logged. */
    public static boolean attempt(String file, Removal removal) {
        try {
            removal.run();
        } catch (NoSuchFileException _) {
            // An operator has already deleted it.
        } catch (IOException e) {
            if (REPORTED.size() >= MAX_REMEMBERED) {
                REPORTED.clear();
            }
            if (REPORTED.add(file)) {
                LoggerFactory.getLogger("io.balsa.raft")
                        .warn(
                                "Cannot remove obsolete {} (will retry): {}; if it stays, check its permissions and"
                                        + " exclude it from virus scanners and backup agents",
                                file,
                                e.toString());
            }
            return false;
        }
        REPORTED.remove(file);
        return true;
    }

    /** Deletes a file or tree whose path is never used again, and retries those that earlier calls have left. */
    public static void discard(Path tree) {
        for (Path leftover : List.copyOf(LEFTOVERS)) {
            if (LEFTOVERS.remove(leftover)) { // otherwise another thread has taken it
                deleteOrRemember(leftover);
            }
        }
        deleteOrRemember(tree);
    }

    /** Creates the directory, or {@linkplain #discard discards} all that it holds. */
    public static void clear(Path directory) throws IOException {
        try (Stream<Path> trees = Files.list(Files.createDirectories(directory))) {
            trees.toList().forEach(Cleanup::deleteOrRemember);
        }
    }

    private static void deleteOrRemember(Path tree) {
        if (!tryDelete(tree) && LEFTOVERS.size() < MAX_REMEMBERED) { // the next startup finds the others
            LEFTOVERS.add(tree);
        }
    }

    /** Makes one {@link #attempt} to delete a file or tree. */
    public static boolean tryDelete(Path tree) {
        return attempt(tree.toString(), () -> delete(tree));
    }

    /** Deletes a file or tree if it exists, and throws if that fails. */
    public static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            } catch (UncheckedIOException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }
}
