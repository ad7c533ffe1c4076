package io.balsa.raft.sqlite;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * A durable state machine on one SQLite file. The node opens and closes it.
 *
 * <p>The library's records are in the table {@code balsa_records}. A snapshot is a full copy, made in the background. A restore
 * overwrites the database in one SQLite transaction. Temporary files go into a directory named like the file plus
 * {@code -balsa}. Other programs may read the database but must never write to it.
 *
 * <p>Methods throw {@link IllegalStateException} for a database error, unless they declare {@link IOException}.
 */
public sealed class SqliteStateMachine implements DurableStateMachine, FileSnapshots permits ServiceStateMachine {

    /** A read-only use of the database. */
    @FunctionalInterface
    public interface Query<T> {

        /** Computes a result that does not refer to the connection. Close statements, but never commit, roll back or close it. */
        T run(Connection db) throws SQLException;
    }

    private final Path file;
    private final SqliteCommands commands;
    private final ScratchDirectory scratch;
    private @Nullable WriteConnection writer;

    /**
     * Touches no file until the node starts.
     *
     * @param file created with its directories if missing. A database that this class did not create is refused
     */
    public SqliteStateMachine(Path file, SqliteCommands commands) {
        ServiceStateMachine.requireWired(getClass(), commands);
        this.file = file.toAbsolutePath();
        this.commands = Objects.requireNonNull(commands, "commands");
        this.scratch = new ScratchDirectory(this.file.resolveSibling(this.file.getFileName() + "-balsa"));
    }

    /**
     * Runs a query, in which writes fail. Call it inside {@link RaftNode#read}; elsewhere it may see a stale state or part of a
     * batch.
     */
    public synchronized <T> T query(Query<T> query) {
        try {
            return writer().read(query);
        } catch (SQLException e) {
            throw failure("query", e);
        }
    }

    @Override
    public synchronized void open(RecordSink stored) {
        try {
            scratch.lock();
            writer = WriteConnection.open(file, commands);
            writer.reportRecords(stored);
        } catch (IOException | SQLException e) {
            throw failure("open", e);
        }
    }

    @Override
    public synchronized byte[] apply(Command command) {
        try {
            return writer().write(db -> commands.apply(db, command));
        } catch (SQLException e) {
            throw failure("apply a command to", e);
        }
    }

    @Override
    public synchronized void levelChanged(int from, int to) {
        try {
            writer().write(db -> {
                commands.levelChanged(db, from, to);
                return to;
            });
        } catch (SQLException e) {
            throw failure("change the level of", e);
        }
    }

    @Override
    public synchronized void commit(RecordChanges changes) {
        try {
            writer().commit(changes);
        } catch (SQLException e) {
            throw failure("commit to", e);
        }
    }

    @Override
    public boolean takesFullSnapshots() {
        return true;
    }

    @Override
    public synchronized FileCapture capture() throws IOException {
        try {
            return new SqliteCapture(file, scratch.nextPath());
        } catch (SQLException e) {
            throw new IOException(describe("capture", e), e);
        }
    }

    @Override
    public synchronized void restore(SnapshotFiles files) throws IOException {
        if (!files.names().equals(List.of(SqliteCapture.NAME))) {
            throw new IOException("not a snapshot of a SqliteStateMachine: it holds " + files.names());
        }
        Path staged = scratch.nextPath();
        try {
            Files.copy(files.open(SqliteCapture.NAME), staged);
            try (SQLiteConnection source = Sqlite.connect(staged)) {
                Sqlite.execute(source, "PRAGMA synchronous = OFF");
                Sqlite.execute(source, WriteConnection.DELETE_RECORDS);
                replaceWith(source);
            }
        } catch (SQLException e) {
            throw new IOException(describe("restore", e), e);
        } finally {
            Files.deleteIfExists(staged);
        }
    }

    @Override
    public synchronized void clear() {
        try (SQLiteConnection source = Sqlite.connectInMemory()) {
            Sqlite.execute(source, WriteConnection.CREATE_RECORDS);
            commands.configure(source);
            source.setAutoCommit(false);
            commands.initialize(source);
            source.setAutoCommit(true);
            replaceWith(source);
        } catch (SQLException e) {
            throw failure("initialize", e);
        }
    }

    // Unlike a rename, a backup is atomic together with the write-ahead log, and safe beside open readers.
    private void replaceWith(SQLiteConnection source) throws SQLException {
        closeWriter();
        Sqlite.backUp(source, file, () -> {});
        writer = WriteConnection.open(file, commands);
    }

    @Override
    public synchronized void close() {
        try (scratch) {
            closeWriter();
        } catch (IOException | SQLException e) {
            throw failure("close", e);
        }
    }

    private void closeWriter() throws SQLException {
        WriteConnection closing = writer;
        writer = null;
        if (closing != null) {
            closing.close();
        }
    }

    private WriteConnection writer() throws SQLException {
        if (writer == null) {
            throw new SQLException("it is open only while its node runs");
        }
        return writer;
    }

    private IllegalStateException failure(String action, Exception cause) {
        return new IllegalStateException(describe(action, cause), cause);
    }

    private String describe(String action, Exception cause) {
        return "cannot " + action + " SQLite database " + file + ": " + cause;
    }
}
