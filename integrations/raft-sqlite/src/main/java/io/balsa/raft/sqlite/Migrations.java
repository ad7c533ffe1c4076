package io.balsa.raft.sqlite;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.sqlite.CheckedConnection.Work;
import io.balsa.raft.sqlite.guard.RandomRowIds;
import io.balsa.raft.sqlite.guard.Strictness;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Scope;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteErrorCode;

/** Runs a {@link SqliteMigration} on a connection of its own, while the database has no records (ADR 91). */
final class Migrations {

    private Migrations() {}

    /** Opens a configured connection to the live database, or to a copy. */
    @FunctionalInterface
    interface Connector {
        CheckedConnection connect(Path file) throws SQLException;
    }

    /** The migrations that a change of the application level runs. */
    static SortedMap<Integer, SqliteMigration> due(SqliteCommands commands, int from, int to) {
        SortedMap<Integer, SqliteMigration> due = new TreeMap<>(commands.migrations());
        due.keySet().removeIf(level -> level <= from || level > to);
        return due;
    }

    /**
     * From library level 4, fails a migration that draws {@link RandomRowIds} in a database that holds the largest id.
     *
     * @param copy a new file for the second run, which is deleted again
     */
    static void run(Connector connector, Path file, Path copy, int level, SqliteMigration migration)
            throws SQLException {
        if (!Call.current().isEntryWith(LibraryFeature.SQL_PROGRAM_CHECKS)) {
            runBelowLevel4(connector, file, level, migration);
            return;
        }
        try (CheckedConnection live = connector.connect(file)) {
            RandomRowIds rowIds = live.programs().rowIds();
            rowIds.scan();
            boolean mayDraw = !rowIds.fullTables().isEmpty();
            if (mayDraw) {
                Sqlite.backUp(live.db(), copy, () -> {});
            }
            attempt(live, level, migration);
            if (mayDraw && rowIds.isSuspect()) {
                try (CheckedConnection second = connector.connect(copy)) {
                    second.programs().rowIds().scan();
                    attempt(second, level, migration);
                    if (second.programs().rowIds().fingerprint() != rowIds.fingerprint()) {
                        throw new SQLException("the migration to level " + level + " failed: " + RandomRowIds.REASON);
                    }
                }
            }
        } finally {
            Cleanup.discard(copy);
        }
    }

    /**
     * A refusal that escapes a migration stops the nodes of earlier releases, so no replica can disagree with a second attempt under
     * the milder rules of library level 4.
     */
    private static void runBelowLevel4(Connector connector, Path file, int level, SqliteMigration migration)
            throws SQLException {
        try (CheckedConnection connection = connector.connect(file)) {
            Commits commits = new Commits();
            connection.db().addCommitListener(commits);
            try {
                attempt(connection, level, migration);
                return;
            } catch (SQLException | RuntimeException e) {
                if (commits.any || !Strictness.isRefusal(e)) {
                    throw e;
                }
            }
        }
        Call outer = Call.ofCommand(LibraryFeature.SQL_PROGRAM_CHECKS.level()).enter();
        try (CheckedConnection connection = connector.connect(file)) {
            attempt(connection, level, migration);
        } finally {
            // The further migrations of this activation get the level's default format, as in the releases that wrote
            // such logs.
            Call.leave(outer.isEntry() ? outer.withFormat(ValueFormat.at(outer.entryLevel())) : outer);
        }
    }

    private static void attempt(CheckedConnection connection, int level, SqliteMigration migration)
            throws SQLException {
        GuardedConnection db = connection.db();
        // One activation may pass several levels, and a migration finds the schema of its own.
        Call outer = Call.current().withApplicationLevel(level).enter();
        try {
            connection.run(Work.ofLevel(Scope.MIGRATION, level, migration));
        } finally {
            Call.leave(outer);
        }
        if (db.isClosed()) {
            throw new SQLException("the migration to level " + level + " closed its connection");
        }
        if (isInTransaction(db)) {
            db.executeUnguarded("COMMIT");
        }
    }

    /** Refuses to switch foreign keys where SQLite would ignore it, after which dropping a table would delete its children. */
    static void requireEffect(GuardedConnection db, String sql) throws SQLException {
        List<SqlStatement> statements = SqlStatement.split(sql);
        boolean inTransaction = statements.stream().anyMatch(Migrations::switchesForeignKeys) && isInTransaction(db);
        for (SqlStatement statement : statements) {
            switch (statement.token(0)) {
                case "BEGIN", "SAVEPOINT" -> inTransaction = true;
                case "COMMIT", "END" -> inTransaction = false;
                case "ROLLBACK" -> inTransaction &= statement.tokens().contains("TO");
                default -> {
                    if (inTransaction && switchesForeignKeys(statement)) {
                        throw new SQLException("refused: PRAGMA foreign_keys has no effect inside a transaction;"
                                + " run it before BEGIN or after COMMIT");
                    }
                }
            }
        }
    }

    private static boolean switchesForeignKeys(SqlStatement statement) {
        return statement.pragma().equals("foreign_keys") && statement.hasPragmaValue();
    }

    // The driver does not expose sqlite3_get_autocommit, and its own flag misses a BEGIN statement.
    private static boolean isInTransaction(GuardedConnection db) throws SQLException {
        try {
            db.executeUnguarded("BEGIN");
        } catch (SQLException e) {
            if (e.getErrorCode() != SQLiteErrorCode.SQLITE_ERROR.code) {
                throw e;
            }
            return true;
        }
        db.executeUnguarded("COMMIT");
        return false;
    }

    /** Notes whether a connection has committed a write. */
    private static final class Commits implements SQLiteCommitListener {

        private boolean any;

        @Override
        public void onCommit() {
            any = true;
        }

        @Override
        public void onRollback() {}
    }
}
