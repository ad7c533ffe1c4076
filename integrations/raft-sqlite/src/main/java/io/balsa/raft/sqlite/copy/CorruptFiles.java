package io.balsa.raft.sqlite.copy;

import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.internal.shared.io.FileAccess;
import io.balsa.raft.sqlite.integrity.IntegrityCheck;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.sqlite.SQLiteConnection;

/**
 * Remembers that the database is corrupt, and moves its files out of the way before it is rebuilt. They are kept until the rebuilt
 * database has passed a check. The snapshot thread and the apply thread share it.
 */
public final class CorruptFiles {

    private final Path file;
    private final Path kept;
    private final Path marker;
    private volatile boolean found;

    public CorruptFiles(Path file, Path scratch) {
        this.file = file;
        kept = scratch.resolve("corrupt");
        marker = scratch.resolve("opened");
    }

    /** Records that the file is the adapter's, which a corrupt file can no longer show. */
    public void onOpened() throws IOException {
        if (!wasOpened()) {
            Files.createFile(marker);
        }
    }

    /** Throws if the file was the adapter's, and SQLite now cannot use it for a reason that it does not call corruption. */
    public void requireUsable() throws SQLException {
        boolean writable = Files.isWritable(file)
                && Stream.of("-wal", "-shm")
                        .map(suffix -> file.resolveSibling(file.getFileName() + suffix))
                        .allMatch(part -> Files.notExists(part) || Files.isWritable(part));
        if (wasOpened() && writable) {
            try (SQLiteConnection db = Sqlite.connect(file)) {
                IntegrityCheck.requireUsable(db);
            }
        }
    }

    public boolean wasOpened() {
        return Files.exists(marker);
    }

    public void onFound() {
        found = true;
    }

    public boolean isFound() {
        return found;
    }

    /**
     * Leaves an empty database. No connection may be open. SQLite ignores a write-ahead log without its database, so a crash leaves no half
     * of either.
     */
    public void setAside() throws IOException {
        Path real = Files.exists(file) ? file.toRealPath() : file;
        FileAccess access = FileAccess.like(file);
        boolean first = !Files.exists(kept);
        Files.createDirectories(kept);
        for (String suffix : List.of("", "-wal", "-shm")) {
            Path part = real.resolveSibling(real.getFileName() + suffix);
            if (first && Files.exists(part)) {
                Files.move(part, kept.resolve(file.getFileName() + suffix));
            } else {
                Files.deleteIfExists(part);
            }
        }
        Sqlite.createIfMissing(file, access);
        found = false;
    }

    void onCheckPassed() {
        Cleanup.tryDelete(kept);
    }
}
