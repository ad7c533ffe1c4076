package io.balsa.raft.sqlite;

import io.balsa.raft.sqlite.GuardedConnection.Extent;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * Runs queries on a read-only connection, so that neither their failures nor their settings reach a command. The connection is
 * opened on demand, and replaced after a query that may have changed it. Not thread-safe.
 */
final class ReadConnection implements AutoCloseable {

    private static final Set<String> READS = Set.of("SELECT", "WITH", "VALUES");

    private final Path file;
    private final SqliteCommands commands;
    private @Nullable GuardedConnection db;
    private boolean running;
    private boolean reusable;

    ReadConnection(Path file, SqliteCommands commands) {
        this.file = file;
        this.commands = commands;
    }

    <T> T read(SqliteStateMachine.Query<T> query) throws SQLException {
        GuardedConnection connection = db == null ? open() : db;
        if (running) {
            return query.run(connection);
        }
        db = connection;
        running = true;
        reusable = true;
        try {
            return connection.run(this::admit, query);
        } catch (SQLException e) {
            reusable = false; // it may have ended the transaction
            throw e;
        } finally {
            running = false;
            endTransaction(connection);
        }
    }

    private GuardedConnection open() throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        GuardedConnection opened = new GuardedConnection(file.toUri().toString(), config);
        try {
            Sqlite.execute(opened, "PRAGMA synchronous = NORMAL");
            new TimeFunction().defineIfTimed(opened, commands);
            opened.run((sql, extent) -> withoutFileSettings(sql), connection -> {
                commands.configure(connection);
                return 0;
            });
            Sqlite.execute(opened, "PRAGMA query_only = ON"); // for temporary tables
            opened.setAutoCommit(false);
            return opened;
        } catch (SQLException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    // The writer has applied them. Without its value a pragma returns the same columns, and SQLite ignores an unknown
    // one.
    private static String withoutFileSettings(String sql) {
        return SqlStatement.split(sql).stream()
                .map(statement -> !changesFile(statement)
                        ? statement.text()
                        : "PRAGMA " + (statement.pragma().endsWith("_mode") ? statement.pragma() : "skipped") + ";")
                .collect(Collectors.joining());
    }

    // Earlier releases tolerated writes in configure, and databases that are not strict still do.
    private static boolean changesFile(SqlStatement statement) {
        return Pragmas.changesFile(statement)
                || new SqlRules(Set.of(), false)
                        .check(statement, Scope.CONFIGURE).stream()
                                .map(Hazard::reason)
                                .anyMatch(reason -> reason == Hazard.Reason.WRITE || reason == Hazard.Reason.MIGRATION);
    }

    private String admit(String sql, Extent extent) throws SQLException {
        if (extent == Extent.FIRST_STATEMENT && sql.regionMatches(true, 0, "SELECT ", 0, "SELECT ".length())) {
            return sql;
        }
        for (SqlStatement statement : SqlStatement.split(sql)) {
            if (Pragmas.changesProcess(statement)) {
                throw new SQLException(
                        "refused: PRAGMA " + statement.pragma()
                                + " in a query would also change the connection of commands; set it in SqliteCommands.configure");
            }
            reusable &= READS.contains(statement.token(0)) || Pragmas.isInspection(statement);
        }
        return sql;
    }

    private void endTransaction(GuardedConnection connection) throws SQLException {
        try {
            if (reusable) {
                connection.rollback();
                return;
            }
        } catch (SQLException e) {
            reusable = false; // the query closed the connection, or caught an error that ended the transaction
        }
        close();
    }

    @Override
    public void close() throws SQLException {
        GuardedConnection closing = db;
        db = null;
        if (closing != null) {
            closing.close();
        }
    }
}
