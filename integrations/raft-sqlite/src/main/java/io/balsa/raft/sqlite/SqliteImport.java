package io.balsa.raft.sqlite;

import io.balsa.raft.imports.DatabaseImport;
import io.balsa.raft.imports.DatabaseImport.Stage;
import io.balsa.raft.sqlite.copy.SqliteCapture;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/**
 * Imports an existing SQLite file for a {@link SqliteStateMachine}, with its schema, row ids and header fields. SQLite writes
 * even when it only reads a database with a write-ahead log, so the files are copied first and only the copy is opened.
 *
 * <p>The import keeps the sequences, the text encoding, {@code user_version} and {@code application_id}. After a crash of the source, it
 * includes the committed transactions of a {@code -wal} file, and rolls back a {@code -journal} file. Another page size becomes 4 KiB, and
 * {@code ROLLBACK} clauses in the schema become {@code ABORT}, with a warning.
 *
 * <p>It refuses a database that fails {@code integrity_check}, has names that begin with {@code balsa_}, or is locked by another process.
 * An idle connection holds no lock unless it is in WAL mode, so stop the application yourself.
 */
public final class SqliteImport {

    private static final List<String> SUFFIXES = List.of("", "-wal", "-journal");
    private static final int CHUNK_BYTES = 4 << 20;
    /** The byte of the shared-memory file that every connection in WAL mode keeps locked. */
    private static final int OPEN_CONNECTION_BYTE = 128;

    private SqliteImport() {}

    /**
     * An import of a database that no program has open. Does no I/O. Committed transactions in its write-ahead log are included.
     * The import refuses a database that is corrupt or encrypted, or whose tables or indexes need a function, collation or virtual table
     * module that the nodes lack.
     *
     * @param commands the new cluster's; only its {@link SqliteCommands#configure} is called, so the file must have the schema
     *     that {@link SqliteCommands#initialize} would create
     */
    public static DatabaseImport of(Path file, SqliteCommands commands) {
        return new DatabaseImport(new Source(file.toAbsolutePath(), Objects.requireNonNull(commands, "commands")));
    }

    private static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    private record Source(Path path, SqliteCommands commands) implements DatabaseImport.Source {

        @Override
        public List<Path> files() throws IOException {
            if (!Files.isRegularFile(path) || Files.size(path) == 0) {
                throw new IOException("it is missing, empty or not a file");
            }
            Path real = path.toRealPath(); // SQLite keeps the logs beside the target of a link
            return SUFFIXES.stream()
                    .map(suffix -> sibling(real, suffix))
                    .filter(Files::exists)
                    .toList();
        }

        @Override
        public List<SnapshotFile> copyTo(Path directory, DatabaseImport.Progress progress) throws IOException {
            Sqlite.loadNativeLibrary();
            requireUnused(path.toRealPath());
            Path copy = directory.resolve(SqliteCapture.NAME);
            copyFiles(copy, progress);
            try {
                new ImportedCopy(copy, commands, progress).adopt();
            } catch (SQLException e) {
                throw new IOException(e.getMessage(), e);
            }
            return List.of(SnapshotFile.immutable(copy));
        }

        /** Finds another process's open connection in WAL mode, or its write transaction in the other modes. */
        private static void requireUnused(Path file) throws IOException {
            Path shared = sibling(file, "-shm");
            boolean used;
            try (FileChannel database = FileChannel.open(file)) {
                used = database.tryLock(0, Long.MAX_VALUE, true) == null;
                if (!used && Files.isWritable(shared)) {
                    try (FileChannel index = FileChannel.open(shared, StandardOpenOption.WRITE)) {
                        used = index.tryLock(OPEN_CONNECTION_BYTE, 1, false) == null;
                    }
                }
            } catch (OverlappingFileLockException _) {
                used = true;
            }
            if (used) {
                throw new IOException("another process has it open; stop that process, or import a backup of the file");
            }
        }

        private void copyFiles(Path copy, DatabaseImport.Progress progress) throws IOException {
            List<Path> files = files();
            long total = 0;
            for (Path file : files) {
                total += Files.size(file);
            }
            long done = 0;
            for (Path file : files) {
                String suffix =
                        file.toString().substring(files.getFirst().toString().length());
                try (FileChannel in = FileChannel.open(file);
                        FileChannel out = FileChannel.open(
                                sibling(copy, suffix), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                    long count;
                    do {
                        progress.report(Stage.COPYING, (int) (100 * done / total));
                        count = in.transferTo(out.position(), CHUNK_BYTES, out);
                        done += count;
                    } while (count > 0);
                }
            }
        }

        @Override
        public String toString() {
            return "SQLite database " + path;
        }
    }
}
