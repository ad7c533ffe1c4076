package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The temporary objects and the settings that {@code configure} left on a connection. A command may change them, but the next
 * command must not see that, because a node that restarts between the two would not. Not thread-safe.
 */
final class ConnectionState {

    private record Temporary(String type, String name, String sql) {}

    private static final String TEMPORARIES =
            "SELECT type, name, sql FROM temp.sqlite_schema" + " WHERE sql NOT NULL AND lower(name) NOT GLOB '"
                    + AutoincrementGuard.TRIGGER_PREFIX + "*' ORDER BY rowid";

    private final Connection db;
    private final List<Temporary> configured;
    private final List<String> scratchTables = new ArrayList<>();
    private final Set<String> filledTables = new HashSet<>();
    private final Map<String, Long> changedSettings = new TreeMap<>();

    /** @param db just configured */
    ConnectionState(Connection db) throws SQLException {
        this.db = db;
        configured = temporaries();
        for (Temporary object : configured) {
            if (!object.type().equals("table")) {
                continue;
            }
            if (Sqlite.hasRow(db, "SELECT 1 FROM temp." + Sql.identifier(object.name()))) {
                filledTables.add(object.name().toLowerCase(Locale.ROOT));
            } else {
                scratchTables.add(object.name());
            }
        }
    }

    boolean hasTables() {
        return !scratchTables.isEmpty() || !filledTables.isEmpty();
    }

    /** Whether {@code configure} put rows into a temporary table. They could not be restored, so commands may only read them. */
    boolean isFilled(String lowerCaseTable) {
        return filledTables.contains(lowerCaseTable);
    }

    /** Called before a command changes a setting. */
    void remember(String pragma) throws SQLException {
        if (!changedSettings.containsKey(pragma)) {
            // The adapter sets query_only only during a query.
            changedSettings.put(pragma, pragma.equals("query_only") ? 0 : Sqlite.number(db, "PRAGMA " + pragma));
        }
    }

    /** Returns whether any setting had changed. */
    boolean restoreSettings() throws SQLException {
        if (changedSettings.isEmpty()) {
            return false;
        }
        for (Map.Entry<String, Long> setting : changedSettings.entrySet()) {
            Sqlite.execute(db, "PRAGMA " + setting.getKey() + " = " + setting.getValue());
        }
        changedSettings.clear();
        return true;
    }

    /**
     * Makes SQLite forget that this transaction has changed the schema. Until then {@code ROLLBACK TO} aborts open cursors, so the
     * result of a later command would depend on where its batch began.
     */
    void reloadSchema() throws SQLException {
        if (LikeGuard.preventsReload(db)) {
            return; // the pragma is part of configure, or the database is not strict and keeps its settings
        }
        long writable = Sqlite.number(db, "PRAGMA writable_schema");
        Sqlite.execute(db, "PRAGMA writable_schema = RESET");
        Sqlite.execute(db, "PRAGMA writable_schema = " + writable);
    }

    /** Returns whether it dropped a table or deleted a row. */
    boolean restoreTemporaries() throws SQLException {
        List<Temporary> present = temporaries();
        boolean discarded = false;
        for (String type : List.of("trigger", "view", "index", "table")) { // no trigger may fire for a dropped row
            for (Temporary object : present) {
                if (object.type().equals(type) && !configured.contains(object)) {
                    discard("DROP " + type + " IF EXISTS temp." + Sql.identifier(object.name()));
                    discarded |= type.equals("table");
                }
            }
        }
        if (!present.containsAll(configured)) {
            recreate(temporaries());
        }
        for (String table : scratchTables) {
            if (Sqlite.hasRow(db, "SELECT 1 FROM temp." + Sql.identifier(table))) {
                discard("DELETE FROM temp." + Sql.identifier(table));
                discarded = true;
            }
        }
        return discarded;
    }

    // Temporary tables may refer to each other, and all their rows go.
    private void discard(String sql) throws SQLException {
        boolean foreignKeys = Sqlite.number(db, "PRAGMA foreign_keys") == 1;
        if (foreignKeys) {
            Sqlite.execute(db, "PRAGMA defer_foreign_keys = ON");
        }
        Sqlite.execute(db, sql);
        if (foreignKeys) {
            Sqlite.execute(db, "PRAGMA defer_foreign_keys = OFF"); // also forgets the violations
        }
    }

    private void recreate(List<Temporary> present) throws SQLException {
        for (Temporary object : configured) {
            try {
                if (!present.contains(object)) {
                    String temporary = object.type().equals("index") ? "CREATE" : "CREATE TEMP";
                    Sqlite.execute(db, temporary + object.sql().substring("CREATE".length()));
                }
            } catch (SQLException e) {
                LocalFaults.requireSqlError(e); // a trigger whose table is gone, which configure cannot create either
            }
        }
    }

    private List<Temporary> temporaries() throws SQLException {
        List<Temporary> objects = new ArrayList<>();
        if (!Sql.hasTemporaryDatabase(db)) {
            return objects;
        }
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(TEMPORARIES)) {
            while (rows.next()) {
                objects.add(new Temporary(rows.getString(1), rows.getString(2), rows.getString(3)));
            }
        }
        return objects;
    }
}
