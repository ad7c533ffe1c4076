package io.balsa.raft.imports;

import io.balsa.raft.internal.shared.io.FileAccess;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of one import, beside its backup. A lock file keeps a second import out and marks the directory as safe to
 * delete after a crash. Not thread-safe.
 */
final class Workspace implements AutoCloseable {

    // Closing a second channel to a lock file would release this process's lock.
    private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

    private final Path backup;
    private final Path parent;
    private final Path root;
    private final Path marker;
    private @Nullable FileChannel lock;
    private boolean owned;

    private Workspace(Path parent, String name) {
        this.parent = parent;
        backup = parent.resolve(name);
        root = parent.resolve(name + "-import");
        marker = root.resolve("balsa-import.lock");
    }

    /** Takes the lock and deletes what a crash left. */
    static Workspace claim(Path backup) throws IOException {
        Path parent = backup.toAbsolutePath().getParent();
        if (parent == null || Files.exists(backup, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(backup + " already exists; choose a new file");
        }
        if (!Files.isDirectory(parent)) {
            throw new IOException("the backup's directory " + parent + " does not exist");
        }
        Workspace workspace = new Workspace(parent.toRealPath(), String.valueOf(backup.getFileName()));
        if (!CLAIMED.add(workspace.root)) {
            throw new IOException("another import is writing " + backup);
        }
        try {
            workspace.lock();
        } catch (IOException | RuntimeException e) {
            workspace.close();
            throw e;
        }
        return workspace;
    }

    private void lock() throws IOException {
        FileAccess.PRIVATE.ensureDirectory(root);
        try (Stream<Path> files = Files.list(root)) {
            if (files.findAny().isPresent() && !Files.exists(marker)) {
                throw new IOException("no import created " + root + "; choose another name for the backup");
            }
        }
        lock = FileChannel.open(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            throw new IOException("another import is writing " + backup);
        }
        owned = true;
        deleteWork();
        FileAccess.PRIVATE.createDirectory(copy());
    }

    Path copy() {
        return root.resolve("copy");
    }

    Path draft() {
        return root.resolve("draft");
    }

    /** Renames the synced draft to the backup. */
    void publish() throws IOException {
        Files.move(draft(), backup);
        if (File.separatorChar == '/') { // the JDK cannot sync a directory on Windows
            try (FileChannel channel = FileChannel.open(parent, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    private void deleteWork() throws IOException {
        Files.deleteIfExists(draft());
        if (Files.exists(copy())) {
            try (Stream<Path> paths = Files.walk(copy())) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (owned) {
                deleteWork();
                Files.delete(marker);
            }
        } finally {
            if (lock != null) {
                lock.close();
            }
            CLAIMED.remove(root);
        }
        if (owned) {
            Files.delete(root);
        }
    }
}
