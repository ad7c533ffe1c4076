package io.balsa.raft.drills.witness;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The {@link Journal} as a SQLite table. Its snapshots are file sets. */
final class SqliteJournal implements SqliteCommands {

    private SqliteJournal() {}

    /** Returns the query for the fingerprints of all commands. */
    static Supplier<List<Long>> install(RaftNode.Builder builder, Path file) {
        SqliteStateMachine database = new SqliteStateMachine(file, new SqliteJournal());
        builder.stateMachine(database);
        return () -> database.query(SqliteJournal::fingerprints);
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        try (Statement create = db.createStatement()) {
            create.executeUpdate("CREATE TABLE journal (position INTEGER PRIMARY KEY, command BLOB)");
        }
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        try (PreparedStatement insert =
                db.prepareStatement("INSERT INTO journal (command) VALUES (?) RETURNING position - 1")) {
            insert.setBytes(1, command.data());
            try (ResultSet row = insert.executeQuery()) {
                row.next();
                return Journal.resultOf(row.getInt(1));
            }
        }
    }

    private static List<Long> fingerprints(Connection db) throws SQLException {
        List<Long> fingerprints = new ArrayList<>();
        try (Statement select = db.createStatement();
                ResultSet rows = select.executeQuery("SELECT command FROM journal ORDER BY position")) {
            while (rows.next()) {
                fingerprints.add(Journal.fingerprintOf(rows.getBytes(1)));
            }
        }
        return fingerprints;
    }
}
