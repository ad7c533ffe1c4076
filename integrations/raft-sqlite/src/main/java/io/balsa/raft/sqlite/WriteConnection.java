package io.balsa.raft.sqlite;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConnection;

/** The only connection that writes to the live database. It is always inside a transaction. Not thread-safe. */
final class WriteConnection implements SQLiteCommitListener {

    static final String CREATE_RECORDS =
            "CREATE TABLE IF NOT EXISTS balsa_records (key INTEGER PRIMARY KEY, value BLOB NOT NULL)";
    static final String DELETE_RECORDS = "DELETE FROM balsa_records";

    private static final int RETAINED_WAL_BYTES = 64 << 20;

    private final Path file;
    private final SQLiteConnection db;
    private final PreparedStatement put;
    private final PreparedStatement remove;
    private boolean committed;
    private boolean rolledBack;

    private WriteConnection(Path file, SQLiteConnection db) throws SQLException {
        this.file = file;
        this.db = db;
        put = db.prepareStatement("REPLACE INTO balsa_records VALUES (?, ?)");
        remove = db.prepareStatement("DELETE FROM balsa_records WHERE key = ?");
    }

    static WriteConnection open(Path file, SqliteCommands commands) throws SQLException {
        SQLiteConnection db = Sqlite.connect(file);
        try {
            if (Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema")
                    && !Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE name = 'balsa_records'")) {
                throw new SQLException("Balsa did not create it; use a new file and import the data through commands");
            }
            Sqlite.execute(db, "PRAGMA journal_mode = WAL");
            Sqlite.execute(db, "PRAGMA journal_size_limit = " + RETAINED_WAL_BYTES);
            Sqlite.execute(db, CREATE_RECORDS);
            commands.configure(db);
            // In these modes a power failure loses only the latest transactions, and a capture never blocks the writer.
            Sqlite.execute(db, "PRAGMA locking_mode = NORMAL");
            Sqlite.execute(db, "PRAGMA journal_mode = WAL");
            Sqlite.execute(db, "PRAGMA synchronous = NORMAL");
            db.setAutoCommit(false);
            WriteConnection writer = new WriteConnection(file, db);
            db.addCommitListener(writer);
            return writer;
        } catch (SQLException | RuntimeException e) {
            db.close();
            throw e;
        }
    }

    void reportRecords(RecordSink sink) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("SELECT key, value FROM balsa_records")) {
            while (rows.next()) {
                sink.accept(rows.getLong(1), rows.getBytes(2));
            }
        }
    }

    <T> T read(SqliteStateMachine.Query<T> query) throws SQLException {
        Sqlite.execute(db, "PRAGMA query_only = ON");
        try {
            return query.run(db);
        } finally {
            if (committed) { // outside RaftNode.read, a query can run in the middle of a batch
                forceRebuild();
            } else {
                Sqlite.execute(db, "PRAGMA query_only = OFF");
            }
        }
    }

    <T> T write(SqliteStateMachine.Query<T> work) throws SQLException {
        requireIntactTransaction();
        T result;
        try {
            result = work.run(db);
        } finally {
            if (committed) {
                forceRebuild();
            }
        }
        requireIntactTransaction();
        return result;
    }

    // Data was committed without its records, so a resume would apply those commands twice.
    private void forceRebuild() throws SQLException {
        db.close();
        try (Connection other = Sqlite.connect(file)) {
            Sqlite.execute(other, DELETE_RECORDS);
        }
    }

    private void requireIntactTransaction() throws SQLException {
        if (committed || rolledBack || db.getAutoCommit()) {
            throw new SQLException("application code ended the transaction, or caught an error that did;"
                    + " use a savepoint to undo a command, and let I/O errors propagate");
        }
    }

    void commit(RecordChanges changes) throws SQLException {
        requireIntactTransaction();
        if (changes.replacesAll()) {
            Sqlite.execute(db, DELETE_RECORDS);
        }
        for (long key : changes.removals()) {
            remove.setLong(1, key);
            remove.executeUpdate();
        }
        for (Map.Entry<Long, byte[]> record : changes.puts().entrySet()) {
            put.setLong(1, record.getKey());
            put.setBytes(2, record.getValue());
            put.addBatch(); // executeUpdate would also query the generated key
        }
        put.executeBatch();
        db.commit();
        committed = false;
    }

    @Override
    public void onCommit() {
        committed = true;
    }

    @Override
    public void onRollback() {
        rolledBack = true;
    }

    void close() throws SQLException {
        db.close();
    }
}
