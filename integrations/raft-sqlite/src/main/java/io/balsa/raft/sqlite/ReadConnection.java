package io.balsa.raft.sqlite;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Cancellation;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.GuardedConnection.Extent;
import io.balsa.raft.sqlite.jdbc.GuardedConnection.Guard;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.QueryTimer;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Pragmas;
import io.balsa.raft.sqlite.rules.Program;
import io.balsa.raft.sqlite.rules.Program.Effect;
import io.balsa.raft.sqlite.rules.Scope;
import io.balsa.raft.sqlite.rules.SqlRules;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;

/**
 * Runs queries on a read-only connection, so that neither their failures nor their settings reach a command. The connection is
 * opened on demand, and replaced after a query that may have changed it. Not thread-safe.
 */
final class ReadConnection implements AutoCloseable {

    static final String INTERRUPTED = "it was closed, restored or migrated during the query";

    private static final Set<String> READS = Set.of("SELECT", "WITH", "VALUES");
    private static final int INSTRUCTIONS_PER_POLL = 1_000;

    private final Path file;
    private final SqliteCommands commands;
    private final @Nullable BooleanSupplier isInterrupted; // null if commands wait for the queries
    private final QueryTimer timer = new QueryTimer();
    private final Guard rules = new QueryRules();
    private Cancellation cancellation = Cancellation.NEVER; // of the running query
    private @Nullable GuardedConnection db;
    private boolean running;
    private boolean reusable;

    ReadConnection(Path file, SqliteCommands commands) {
        this(file, commands, null);
    }

    private ReadConnection(Path file, SqliteCommands commands, @Nullable BooleanSupplier isInterrupted) {
        this.file = file;
        this.commands = commands;
        this.isInterrupted = isInterrupted;
    }

    /** A connection whose queries cannot end their transaction, and whose SQL fails once the condition holds. */
    static ReadConnection besideCommands(Path file, SqliteCommands commands, BooleanSupplier isInterrupted) {
        return new ReadConnection(file, commands, isInterrupted);
    }

    <T> T read(SqliteStateMachine.Query<T> query) throws SQLException {
        GuardedConnection connection = db == null ? open() : db;
        if (running) {
            return query.run(connection);
        }
        db = connection;
        running = true;
        reusable = true;
        cancellation = Call.current().cancellation();
        try {
            return connection.run(rules, query::run);
        } catch (SQLException e) {
            reusable = false; // the error may have ended the transaction
            throw e;
        } finally {
            running = false;
            cancellation = Cancellation.NEVER;
            endTransaction(connection);
        }
    }

    private GuardedConnection open() throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        GuardedConnection opened = new GuardedConnection(file.toUri().toString(), config);
        try {
            Sqlite.execute(opened, "PRAGMA synchronous = NORMAL");
            ProgressHandler.setHandler(opened, INSTRUCTIONS_PER_POLL, new Interruption());
            new TimeFunction().defineIfTimed(opened, commands);
            opened.run(new WithoutFileSettings(opened), connection -> {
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

    private String admit(String sql, Extent extent) throws SQLException {
        cancellation.check();
        if (isInterrupted()) {
            throw new SQLException(INTERRUPTED);
        }
        if (extent == Extent.FIRST_STATEMENT && sql.regionMatches(true, 0, "SELECT ", 0, "SELECT ".length())) {
            return sql;
        }
        for (SqlStatement statement : SqlStatement.split(sql)) {
            if (Pragmas.changesProcess(statement)) {
                throw new SQLException(
                        "refused: PRAGMA " + statement.pragma()
                                + " in a query would also change the connection of commands; set it in SqliteCommands.configure");
            }
            if (isInterrupted != null && endsTransaction(statement)) {
                throw new SQLException("refused: after " + statement.token(0)
                        + ", a concurrent query would see later commands;" + " leave its transaction open");
            }
            reusable &= READS.contains(statement.token(0)) || Pragmas.isInspection(statement);
        }
        return sql;
    }

    private static boolean endsTransaction(SqlStatement statement) {
        return statement.has(0, "COMMIT")
                || statement.has(0, "END")
                || (statement.has(0, "ROLLBACK") && !statement.tokens().contains("TO"));
    }

    private void endTransaction(GuardedConnection connection) throws SQLException {
        try {
            if (reusable) {
                connection.restartTransaction();
                return;
            }
        } catch (SQLException _) {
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

    private boolean isInterrupted() {
        return isInterrupted != null && isInterrupted.getAsBoolean();
    }

    /** Unlike {@code sqlite3_interrupt}, it is safe while the connection closes, and also stops a statement that begins later. */
    private final class Interruption extends ProgressHandler {

        @Override
        protected int progress() {
            return isInterrupted() || cancellation.isRequested() || timer.isOverdue() ? 1 : 0;
        }
    }

    private final class QueryRules implements Guard {

        @Override
        public String admit(String sql, Extent extent) throws SQLException {
            return ReadConnection.this.admit(sql, extent);
        }

        /** So that an interruption ends them. */
        @Override
        public boolean watchesRows() {
            return true;
        }

        /** An entry or a snapshot may query the database too, and must not depend on a clock. */
        @Override
        public @Nullable QueryTimer timer() {
            return Call.current().isBesideState() ? timer : null;
        }
    }

    /** Skips the statements of {@code configure} that change the file, which the writer has applied. */
    private record WithoutFileSettings(Connection db) implements Guard {

        @Override
        public String admit(String sql, Extent extent) {
            return sql;
        }

        @Override
        public boolean inspects() {
            return true;
        }

        // Without its value a pragma returns the same columns, and SQLite ignores an unknown one.
        @Override
        public String inspect(String sql) throws SQLException {
            List<SqlStatement> statements = SqlStatement.split(sql);
            if (statements.isEmpty() || !changesFile(statements.getFirst())) {
                return sql;
            }
            String pragma = statements.getFirst().pragma();
            return "PRAGMA " + (pragma.endsWith("_mode") ? pragma : "skipped");
        }

        private boolean changesFile(SqlStatement statement) throws SQLException {
            if (statement.has(0, "PRAGMA")) {
                return Pragmas.changesFile(statement);
            }
            boolean writes = new SqlRules(Set.of(), false)
                    .check(statement, Scope.CONFIGURE).stream()
                            .map(Hazard::reason)
                            .anyMatch(reason -> reason == Hazard.Reason.WRITE || reason == Hazard.Reason.MIGRATION);
            return writes && !writesOnlyTemporaries(statement);
        }

        private boolean writesOnlyTemporaries(SqlStatement statement) throws SQLException {
            try {
                Program program = Program.compile(db, statement.text());
                return program.has(Effect.WRITES_TEMP) && !program.has(Effect.WRITES_MAIN);
            } catch (SQLException e) {
                LocalFaults.requireSqlError(e); // this statement depends on one that was skipped
                return false;
            }
        }
    }
}
