package io.balsa.raft.sqlite;

import io.balsa.raft.FileCapture;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/** A read transaction that pins the committed state until the snapshot thread has copied it. */
final class SqliteCapture implements FileCapture {

    static final String NAME = "state.sqlite";

    private final SQLiteConnection reader;
    private final Path directory;
    private @Nullable Exception cancellation;

    SqliteCapture(Path database, Path directory) throws SQLException {
        this.directory = directory;
        reader = Sqlite.connect(database);
        try {
            reader.setAutoCommit(false);
            Sqlite.execute(reader, "SELECT 1 FROM balsa_records LIMIT 1"); // BEGIN alone pins nothing
        } catch (SQLException e) {
            reader.close();
            throw e;
        }
    }

    @Override
    public List<SnapshotFile> files() throws IOException {
        return files(() -> {});
    }

    @Override
    public List<SnapshotFile> files(SnapshotFile.Progress progress) throws IOException {
        Path copy = Files.createDirectory(directory).resolve(NAME);
        try (reader) { // the write-ahead log grows while it is open
            Sqlite.backUp(reader, copy, () -> report(progress));
        } catch (SQLException e) {
            throw new IOException("cannot copy the SQLite database: " + e.getMessage(), e);
        }
        if (cancellation != null) {
            throw new IOException("the copy was cancelled", cancellation);
        }
        return List.of(SnapshotFile.immutable(copy));
    }

    // The driver's native loop can neither be aborted nor handle an exception, so a cancellation waits for its end.
    private void report(SnapshotFile.Progress progress) {
        try {
            progress.step();
        } catch (IOException | RuntimeException e) {
            cancellation = e;
        }
    }

    @Override
    public void close() {
        try (reader) {
            ScratchDirectory.delete(directory);
        } catch (IOException | SQLException e) {
            throw new IllegalStateException("cannot release the capture in " + directory + ": " + e, e);
        }
    }
}
