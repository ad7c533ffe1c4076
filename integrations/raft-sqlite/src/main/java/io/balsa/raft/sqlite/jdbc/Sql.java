package io.balsa.raft.sqlite.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Builds and runs the adapter's own queries. */
public final class Sql {

    private Sql() {}

    public static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** Reading the temporary schema would open that database, after which {@code PRAGMA temp_store} fails in a transaction. */
    public static boolean hasTemporaryDatabase(Connection db) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet databases = statement.executeQuery("PRAGMA database_list")) {
            while (databases.next()) {
                if (databases.getInt(1) == Sqlite.TEMP_DATABASE) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Whether a row of the main or the temporary {@code sqlite_schema} meets a condition. */
    public static boolean isInSchema(Connection db, String condition) throws SQLException {
        return Sqlite.hasRow(db, "SELECT 1 FROM main.sqlite_schema WHERE " + condition)
                || (hasTemporaryDatabase(db)
                        && Sqlite.hasRow(db, "SELECT 1 FROM temp.sqlite_schema WHERE " + condition));
    }

    /** The first value of each row. */
    public static List<String> column(Connection db, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
