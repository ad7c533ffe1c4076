package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.OwnStatement;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.SQLiteErrorCode;

/**
 * Fails an insert with a constraint error just before its {@code AUTOINCREMENT} table runs out of ids. SQLite's own error is that of
 * a full disk, and rolls back the whole batch. Each such table gets a temporary trigger, which calls this function.
 *
 * <p>A trigger changes the order in which SQLite evaluates an insert. From library level 5, only a work that has already met that error
 * therefore runs with the triggers (ADR 129). Not thread-safe.
 */
final class AutoincrementGuard extends Function {

    static final String TRIGGER_PREFIX = "balsa_autoincrement ";

    /** What a {@code BEFORE INSERT} trigger sees if SQLite is to choose the id. */
    private static final long UNASSIGNED = -1;

    private static final String CANDIDATES = ".sqlite_schema"
            + " WHERE type = 'table' AND rootpage <> 0 AND instr(upper(sql), 'AUTOINCREMENT') ORDER BY name";

    /** @param key quoted */
    private record Table(String database, String name, String key) {

        String qualified() {
            return database + "." + Sql.identifier(name);
        }

        /** The trigger's definition. It has no subquery, because SQLite compiles the trigger with every insert. */
        String trigger(int number) {
            return "TRIGGER "
                    + Sql.identifier(TRIGGER_PREFIX + (database.equals("main") ? "" : number + " temp.") + name)
                    + " BEFORE INSERT ON " + qualified()
                    + " WHEN balsa_ids_exhausted(" + number + ", new." + key + ", last_insert_rowid())"
                    + " BEGIN SELECT RAISE(ABORT, " + Sql.literal("table " + name + " has run out of AUTOINCREMENT ids")
                    + "); END";
        }

        String selectLastId() {
            return "SELECT max(ifnull((SELECT CAST(seq AS INTEGER) FROM " + database + ".sqlite_sequence WHERE name = "
                    + Sql.literal(name) + "), 0)," + " ifnull((SELECT max(" + key + ") FROM " + qualified() + "), 0))";
        }
    }

    private final GuardedConnection db;
    private final RandomRowIds rowIds;
    private final Map<Integer, OwnStatement> lastIds = new HashMap<>();
    private final Map<Integer, Long> highIds = new HashMap<>(); // SQLite stores its counters when the statement ends
    private final List<Table> tables = new ArrayList<>();
    private boolean defined;
    private boolean enabled = true;
    private boolean exhausted;

    // The state of the current statement.
    private boolean fired;
    private boolean staysLow;
    private long previousRowId;
    private @Nullable SQLException readFailure;

    AutoincrementGuard(GuardedConnection db, RandomRowIds rowIds) {
        this.rowIds = rowIds;
        this.db = db;
    }

    /** Called before each work. Returns whether the choice has changed, so that {@link #install} must follow. */
    boolean enable(boolean value) {
        boolean changed = enabled != value;
        enabled = value;
        exhausted = false;
        return changed;
    }

    /** Whether a trigger has failed an insert of the last work. */
    boolean isExhausted() {
        return exhausted;
    }

    /** Makes the triggers match the schema, and returns whether that changed any. */
    boolean install() throws SQLException {
        if (!defined) {
            Function.create(db, "balsa_ids_exhausted", this, 3, SqlFunctions.INNOCUOUS);
            defined = true;
        }
        for (OwnStatement select : lastIds.values()) {
            select.close();
        }
        lastIds.clear();
        tables.clear();
        if (enabled) {
            tables.addAll(findTables("main"));
            tables.addAll(findTables("temp"));
        }
        List<String> wanted = new ArrayList<>();
        tables.forEach(table -> wanted.add(table.trigger(wanted.size())));
        String own = " FROM temp.sqlite_schema WHERE lower(name) GLOB '" + TRIGGER_PREFIX + "*' ORDER BY rowid";
        if (wanted.equals(Sql.column(db, "SELECT substr(sql, length('CREATE ') + 1)" + own))) {
            return false;
        }
        for (String name : Sql.column(db, "SELECT name" + own)) {
            Sqlite.execute(db, "DROP TRIGGER temp." + Sql.identifier(name));
        }
        for (String trigger : wanted) {
            Sqlite.execute(db, "CREATE TEMP " + trigger);
        }
        return true;
    }

    void startStatement() {
        highIds.clear();
        staysLow = false;
        fired = false;
    }

    /** Called after a statement has failed. Throws a fault of this node that the function met, which SQLite reports only as text. */
    void failed(SQLException failure) throws SQLException {
        if (readFailure != null) {
            throw readFailure;
        }
        boolean foreignKey = LocalFaults.driverError(failure)
                .filter(error -> error.getResultCode() == SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY)
                .isPresent();
        // A trigger makes SQLite check foreign keys after the insert, so the rejected row would be the last inserted
        // one.
        if (fired && foreignKey) {
            fired = false;
            Sqlite.execute(db, "REPLACE INTO balsa_scratch.balsa_scratch VALUES (" + previousRowId + ")");
            Sqlite.execute(db, "DELETE FROM balsa_scratch.balsa_scratch");
            Sqlite.execute(db, "DELETE FROM balsa_scratch.balsa_scratch WHERE 0"); // for changes()
        }
    }

    private List<Table> findTables(String database) throws SQLException {
        List<Table> found = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("SELECT name, sql FROM " + database + CANDIDATES)) {
            while (rows.next()) {
                if (SqlStatement.split(rows.getString(2)).getFirst().tokens().contains("AUTOINCREMENT")) {
                    found.add(new Table(database, rows.getString(1), keyOf(database, rows.getString(1))));
                }
            }
        }
        return found;
    }

    private String keyOf(String database, String table) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet columns =
                        statement.executeQuery("PRAGMA " + database + ".table_info(" + Sql.literal(table) + ")")) {
            while (columns.next()) {
                if (columns.getInt("pk") == 1) {
                    return Sql.identifier(columns.getString("name"));
                }
            }
        }
        throw new SQLException("table " + table + " has AUTOINCREMENT but no key");
    }

    /** Takes the table's number, the new row's id and {@code last_insert_rowid()}. Returns 1 to fail the insert, or NULL. */
    @Override
    protected void xFunc() throws SQLException {
        fired = true;
        previousRowId = value_long(2);
        if (staysLow) {
            return;
        }
        int table = value_int(0);
        long id = value_long(1);
        long last = id == UNASSIGNED ? lastId(table) : id;
        if (last < RandomRowIds.HIGH && highIds.isEmpty()) {
            staysLow = id == UNASSIGNED && rowIds.isPaused();
            return;
        }
        last = Math.max(last, highIds.getOrDefault(table, 0L));
        if (id == UNASSIGNED && last == Long.MAX_VALUE) {
            exhausted = true;
            result(1);
        } else {
            highIds.put(table, id == UNASSIGNED ? last + 1 : last);
        }
    }

    private long lastId(int table) throws SQLException {
        try {
            OwnStatement select = lastIds.get(table);
            if (select == null) {
                select = new OwnStatement(db, tables.get(table).selectLastId());
                lastIds.put(table, select);
            }
            return select.number();
        } catch (SQLException e) {
            readFailure = LocalFaults.find(e).orElse(null);
            throw e;
        }
    }
}
