package io.balsa.raft.sqlite;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreResultSet;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;
import org.sqlite.jdbc4.JDBC4Connection;
import org.sqlite.jdbc4.JDBC4PreparedStatement;
import org.sqlite.jdbc4.JDBC4Statement;

/**
 * The driver's connection, which shows the application's SQL to a guard before SQLite sees it, and closes the cursors that the
 * application leaves open. It is a subclass because {@code Function.create} and its like accept no wrapper. Not thread-safe.
 */
final class GuardedConnection extends JDBC4Connection {

    /** How much of a text the driver runs. */
    enum Extent {
        FIRST_STATEMENT,
        ALL_STATEMENTS
    }

    @FunctionalInterface
    interface Guard {

        /** Returns the SQL to run, or throws to refuse it. */
        String admit(String sql, Extent extent) throws SQLException;
    }

    private final List<Cursor> cursors = new ArrayList<>();
    private @Nullable Guard guard; // null for the adapter's own SQL
    private @Nullable CoreStatement selectRowId;

    /** Takes a URI, because the driver would take a question mark in a plain path for the start of options. */
    GuardedConnection(String uri, SQLiteConfig config) throws SQLException {
        super("jdbc:sqlite:" + uri, uri, config.toProperties());
    }

    <T> T run(Guard rules, SqliteStateMachine.Query<T> work) throws SQLException {
        guard = rules;
        try {
            return work.run(this);
        } finally {
            guard = null;
            closeCursors();
        }
    }

    /** Runs the adapter's SQL, also in the middle of the application's. */
    void executeUnguarded(String sql) throws SQLException {
        getDatabase().exec(sql, false);
    }

    // An open cursor would pin an old state for the next query, or lock a table for the next command.
    private void closeCursors() throws SQLException {
        while (!cursors.isEmpty()) {
            Cursor cursor = cursors.remove(cursors.size() - 1);
            cursor.listed = false;
            if (!isClosed()) {
                cursor.close();
            }
        }
    }

    private long lastRowId() throws SQLException {
        if (selectRowId == null) {
            selectRowId = new JDBC4PreparedStatement(this, "SELECT last_insert_rowid()");
        }
        return selectRowId.pointer.safeRunLong((driver, pointer) -> {
            int code = driver.step(pointer);
            long rowId = driver.column_long(pointer, 0);
            driver.reset(pointer);
            if (code != Codes.SQLITE_ROW) {
                driver.throwex(code);
            }
            return rowId;
        });
    }

    private String admit(String sql, Extent extent) throws SQLException {
        return guard == null ? sql : guard.admit(sql, extent);
    }

    private void admit(String sql) throws SQLException {
        admit(sql, Extent.FIRST_STATEMENT);
    }

    @Override
    public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
        checkOpen();
        checkCursor(type, concurrency, holdability);
        return new Plain();
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
            throws SQLException {
        checkOpen();
        checkCursor(type, concurrency, holdability);
        return new Prepared(admit(sql, Extent.FIRST_STATEMENT)); // preparing is enough to apply some pragmas
    }

    @Override
    public void commit() throws SQLException {
        admit("COMMIT");
        super.commit();
    }

    @Override
    public void rollback() throws SQLException {
        admit("ROLLBACK");
        super.rollback();
    }

    @Override
    public void setAutoCommit(boolean autoCommit) throws SQLException {
        if (autoCommit != getAutoCommit()) {
            admit(autoCommit ? "COMMIT" : "BEGIN");
        }
        super.setAutoCommit(autoCommit);
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        admit("SAVEPOINT s");
        return super.setSavepoint();
    }

    @Override
    public Savepoint setSavepoint(String name) throws SQLException {
        admit("SAVEPOINT s");
        return super.setSavepoint(name);
    }

    /** The rows of a statement, listed from its execution until it or the application's work ends. */
    private final class Cursor {

        private final CoreStatement statement;
        private final CoreResultSet rows;
        private boolean listed;

        Cursor(CoreStatement statement, CoreResultSet rows) {
            this.statement = statement;
            this.rows = rows;
        }

        String open(String sql, Extent extent) throws SQLException {
            if (guard != null && !listed) {
                listed = true;
                cursors.add(this);
            }
            return admit(sql, extent);
        }

        void forget() {
            if (listed) {
                listed = false;
                cursors.remove(cursors.lastIndexOf(this));
            }
        }

        void close() throws SQLException {
            if (statement.pointer != null && !statement.pointer.isClosed()) {
                rows.close();
            }
            // An execute() whose rows were never requested leaves a closed result set, and a statement that still runs.
            if (statement.pointer != null && !statement.pointer.isClosed()) {
                statement.pointer.safeRunInt(DB::reset);
            }
        }
    }

    // The driver's other execute methods call the ones below, or are not supported.
    private final class Plain extends JDBC4Statement {

        private final Cursor cursor = new Cursor(this, rs);

        Plain() {
            super(GuardedConnection.this);
        }

        @Override
        public boolean execute(String text) throws SQLException {
            return super.execute(cursor.open(text, Extent.FIRST_STATEMENT));
        }

        @Override
        public ResultSet executeQuery(String text) throws SQLException {
            return super.executeQuery(cursor.open(text, Extent.FIRST_STATEMENT));
        }

        @Override
        public long executeLargeUpdate(String text) throws SQLException {
            return super.executeLargeUpdate(cursor.open(text, Extent.ALL_STATEMENTS));
        }

        @Override
        public void addBatch(String text) throws SQLException {
            super.addBatch(cursor.open(text, Extent.FIRST_STATEMENT));
        }

        @Override
        public void close() throws SQLException {
            cursor.forget();
            super.close();
        }
    }

    // Each execution is admitted again, because a statement that the application keeps can outlive the rules it was
    // prepared under.
    private final class Prepared extends JDBC4PreparedStatement {

        private final Cursor cursor = new Cursor(this, rs);
        private final GeneratedKey key = new GeneratedKey(GuardedConnection.this);

        Prepared(String text) throws SQLException {
            super(GuardedConnection.this, text);
        }

        @Override
        public void updateGeneratedKeys() throws SQLException {
            if (getConnectionConfig().isGetGeneratedKeys() && GeneratedKey.isInsert(sql)) {
                key.set(lastRowId());
            } else {
                super.updateGeneratedKeys();
            }
        }

        @Override
        public ResultSet getGeneratedKeys() throws SQLException {
            return key.isSet() ? key.rows() : super.getGeneratedKeys();
        }

        @Override
        public boolean execute() throws SQLException {
            cursor.open(sql, Extent.FIRST_STATEMENT);
            return super.execute();
        }

        @Override
        public ResultSet executeQuery() throws SQLException {
            cursor.open(sql, Extent.FIRST_STATEMENT);
            return super.executeQuery();
        }

        @Override
        public long executeLargeUpdate() throws SQLException {
            cursor.open(sql, Extent.FIRST_STATEMENT);
            return super.executeLargeUpdate();
        }

        @Override
        public long[] executeLargeBatch() throws SQLException {
            cursor.open(sql, Extent.FIRST_STATEMENT);
            return super.executeLargeBatch();
        }

        @Override
        public void close() throws SQLException {
            key.closeRows();
            cursor.forget();
            super.close();
        }
    }
}
