package io.balsa.raft.sqlite.copy;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.FileCapture;
import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.sqlite.integrity.IntegrityCheck;
import io.balsa.raft.sqlite.integrity.WriteAheadLog;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/** A read transaction that pins the committed state until the snapshot thread has copied it. The copy is then checked. */
public final class SqliteCapture implements FileCapture {

    public static final String NAME = "state.sqlite";

    private final SQLiteConnection reader;
    private final Path directory;
    private final Map<Long, byte[]> lastRecords;
    private final CorruptFiles corruption;
    private final Path database;
    private final WriteAheadLog log;
    private @Nullable Exception cancellation;

    /** @param lastRecords what the latest transaction has put into {@code balsa_records} */
    public SqliteCapture(Path database, Path directory, Map<Long, byte[]> lastRecords, CorruptFiles corruption)
            throws IOException, SQLException {
        this.database = database;
        this.lastRecords = lastRecords;
        this.corruption = corruption;
        this.directory = directory;
        reader = Sqlite.connect(database);
        try {
            log = new WriteAheadLog(database, reader);
            reader.setAutoCommit(false);
            // BEGIN alone pins nothing.
            if (!Sqlite.hasRow(reader, "SELECT 1 FROM sqlite_schema WHERE name = 'balsa_records'")) {
                throw IntegrityCheck.corrupt("the table balsa_records is missing");
            }
        } catch (IOException | SQLException e) {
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
        try {
            copyTo(copy, progress);
            try (SQLiteConnection db = Sqlite.connect(copy)) {
                IntegrityCheck.run(db, progress);
                requireLastRecords(db);
            }
        } catch (SQLException e) {
            if (LocalFaults.isCorruption(e)) {
                corruption.onFound();
                throw new CorruptStateException(
                        "SQLite database " + database + " fails its check: " + e.getMessage(), e);
            }
            throw new IOException("cannot copy the SQLite database: " + e.getMessage(), e);
        }
        corruption.onCheckPassed();
        return List.of(SnapshotFile.immutable(copy));
    }

    private void copyTo(Path copy, SnapshotFile.Progress progress) throws IOException, SQLException {
        try (reader) { // the write-ahead log grows while it is open
            log.verify();
            try {
                Sqlite.backUp(reader, copy, () -> report(progress));
            } catch (SQLException e) {
                if (e.getErrorCode() == SQLiteErrorCode.SQLITE_IOERR.code) {
                    IntegrityCheck.checkPages(
                            reader, progress); // the driver does not say whether a read or a write has failed
                }
                throw e;
            }
        }
        if (cancellation != null) {
            throw new IOException("the copy was cancelled", cancellation);
        }
    }

    /** A corrupt index of the write-ahead log can show an older state, which is sound in itself. */
    private void requireLastRecords(SQLiteConnection db) throws SQLException {
        try (PreparedStatement select = db.prepareStatement("SELECT value FROM balsa_records WHERE key = ?")) {
            for (Map.Entry<Long, byte[]> record : lastRecords.entrySet()) {
                select.setLong(1, record.getKey());
                try (ResultSet stored = select.executeQuery()) {
                    if (!stored.next() || !Arrays.equals(stored.getBytes(1), record.getValue())) {
                        throw IntegrityCheck.corrupt("the latest transaction is missing");
                    }
                }
            }
        }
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
            Cleanup.discard(directory);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot release the capture in " + directory + ": " + e, e);
        }
    }
}
