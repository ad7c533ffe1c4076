package io.balsa.raft.sqlite.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;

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

    /** Runs a statement without rows. It skips JDBC's timeouts and generated keys, because it runs for each command. */
    public static void step(PreparedStatement statement) throws SQLException {
        ((CoreStatement) statement).pointer.safeRunConsume((driver, pointer) -> {
            int code = driver.step(pointer);
            driver.reset(pointer);
            if (code != Codes.SQLITE_DONE) {
                driver.throwex(code);
            }
        });
    }

    /** The first value of a query that returns a row. It skips JDBC's result set, because it runs for each insert. */
    public static long number(CoreStatement select) throws SQLException {
        return select.pointer.safeRunLong((driver, pointer) -> {
            int code = driver.step(pointer);
            long value = driver.column_long(pointer, 0);
            driver.reset(pointer);
            if (code != Codes.SQLITE_ROW) {
                driver.throwex(code);
            }
            return value;
        });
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
