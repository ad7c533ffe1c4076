package io.balsa.raft.sqlite.jdbc;

import java.sql.SQLException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.SafeStmtPtr;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/**
 * The compiled programs of the selects that queries have closed, for the next query with the same text (ADR 288). A program is either
 * here or in one statement, and all are for the schema that the running query sees. Closing the connection frees them. Not thread-safe.
 */
final class KeptPrograms {

    /** The statement that is quickest to compile. */
    static final String CHEAPEST_SQL = "END";

    private static final int MAX_PROGRAMS = 64;
    private static final int MAX_SQL_CHARS = 4096;

    /** Compiling another statement can have an effect, or fix its result. */
    private static final Pattern SELECT = Pattern.compile("\\s*(?:SELECT|WITH)\\b", Pattern.CASE_INSENSITIVE);

    /** A program, and what the driver asks SQLite about it when it prepares a statement. */
    @SuppressWarnings("ArrayRecordComponent") // the driver's own form, which it never changes
    record Program(SafeStmtPtr pointer, String[] columns, int parameters) {}

    private final SQLiteConnection db;
    private final Map<String, Program> idle = new LinkedHashMap<>(); // the least recently used comes first
    private @Nullable CoreStatement selectSchemaVersion;
    private @Nullable SafeStmtPtr closed;
    private long schemaVersion;
    private boolean isSchemaChecked;

    KeptPrograms(SQLiteConnection db) {
        this.db = db;
    }

    static boolean accepts(String sql) {
        return sql.length() <= MAX_SQL_CHARS && SELECT.matcher(sql).lookingAt();
    }

    /** The next transaction may see another schema. */
    void endTransaction() {
        isSchemaChecked = false;
    }

    /** Removes the program for this text; null if there is none. */
    @Nullable
    Program take(String sql) throws SQLException {
        checkSchema();
        return idle.remove(sql);
    }

    /** Takes over a program that was taken or compiled in this transaction. */
    void keep(String sql, Program program) throws SQLException {
        program.pointer().safeRunConsume((driver, pointer) -> {
            driver.reset(pointer);
            driver.clear_bindings(pointer);
        });
        Program twin = idle.put(sql, program);
        if (twin != null) {
            twin.pointer().close();
        }
        shrinkTo(MAX_PROGRAMS);
    }

    /** What a statement holds in place of the program that it has given up. */
    SafeStmtPtr closedPointer() throws SQLException {
        if (closed == null) {
            CoreStatement statement = new JDBC4PreparedStatement(db, CHEAPEST_SQL);
            statement.pointer.close();
            closed = statement.pointer;
        }
        return closed;
    }

    /** SQLite compiles an outdated program again, but only when it runs. Until then, its columns would be the old ones. */
    private void checkSchema() throws SQLException {
        if (isSchemaChecked) {
            return;
        }
        if (selectSchemaVersion == null) {
            selectSchemaVersion = new JDBC4PreparedStatement(db, "PRAGMA schema_version");
        }
        long version = Sql.number(selectSchemaVersion);
        if (version != schemaVersion) {
            shrinkTo(0);
            Sqlite.hasRow(db, "SELECT 1 FROM main.sqlite_schema"); // or the next programs would be for the old schema
            schemaVersion = version;
        }
        isSchemaChecked = true;
    }

    private void shrinkTo(int size) throws SQLException {
        while (idle.size() > size) {
            Iterator<Program> programs = idle.values().iterator();
            SafeStmtPtr oldest = programs.next().pointer();
            programs.remove();
            oldest.close();
        }
    }
}
