package io.balsa.raft.sqlite.jdbc;

import io.balsa.raft.internal.shared.io.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteJDBCLoader;

/** The driver calls that the adapter's classes share. */
public final class Sqlite {

    /** The number of a connection's temporary database. */
    public static final int TEMP_DATABASE = 1;

    /** The largest {@code max_page_count}. */
    public static final long NO_PAGE_LIMIT = 0xfffffffeL;

    private static final int BUSY_WAIT_MILLIS = 100;
    private static final int BUSY_RETRIES = 100;
    private static final int PAGES_PER_STEP = 256;

    private Sqlite() {}

    /** Call it before the first connection, whose failure would not name the cause. */
    public static void loadNativeLibrary() {
        try {
            SQLiteJDBCLoader.initialize();
        } catch (Exception | UnsatisfiedLinkError e) {
            throw new IllegalStateException(
                    "cannot load SQLite's native library, which the driver unpacks into the temporary directory;"
                            + " set -Dorg.sqlite.tmpdir to a writable directory that is not mounted noexec: " + e,
                    e);
        }
    }

    /** Connects by URI, because the driver would take a question mark in a plain path for the start of options. */
    public static SQLiteConnection connect(Path file) throws SQLException {
        return (SQLiteConnection) new SQLiteConfig().createConnection("jdbc:sqlite:" + file.toUri());
    }

    /** Creates an empty database. SQLite gives its write-ahead log and its shared memory the same permissions. */
    public static void createIfMissing(Path file, FileAccess access) throws IOException {
        if (Files.notExists(file)) { // closing an existing file would release the locks of its connections
            access.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
        }
    }

    public static SQLiteConnection connectInMemory() throws SQLException {
        return (SQLiteConnection) new SQLiteConfig().createConnection("jdbc:sqlite::memory:");
    }

    public static void execute(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
    }

    public static boolean hasRow(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return rows.next();
        }
    }

    /** The first value of a query that returns a row. */
    public static long number(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            if (!rows.next()) {
                throw new SQLException("no row for " + sql);
            }
            return rows.getLong(1);
        }
    }

    /** Overwrites the target in one transaction. It copies pages, so row ids survive, which VACUUM does not promise. */
    public static void backUp(SQLiteConnection source, Path target, Runnable onStep) throws SQLException {
        int code = source.getDatabase()
                .backup(
                        "main",
                        target.toString(),
                        (_, _) -> onStep.run(),
                        BUSY_WAIT_MILLIS,
                        BUSY_RETRIES,
                        PAGES_PER_STEP);
        if (code != SQLiteErrorCode.SQLITE_OK.code) {
            SQLiteErrorCode error = SQLiteErrorCode.getErrorCode(code);
            throw new SQLiteException("cannot write " + target + ": " + error, error);
        }
    }
}
