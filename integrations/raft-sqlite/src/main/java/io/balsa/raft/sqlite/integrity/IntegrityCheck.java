package io.balsa.raft.sqlite.integrity;

import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.Collation;
import org.sqlite.Function;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Runs {@code PRAGMA integrity_check} on a private copy of the database. Not thread-safe.
 *
 * <p>The application's functions and collations are in use on the apply thread, so stubs stand in for them. The check therefore counts
 * only the findings that application code cannot cause: broken pages, and plain indexes that disagree with their tables.
 */
public final class IntegrityCheck extends ProgressHandler {

    /** While it walks the B-trees, SQLite counts a whole page as one instruction. */
    private static final int INSTRUCTIONS_PER_REPORT = 10_000;

    private static final int CACHE_KIB = 16 << 10;
    private static final int MAX_FINDING_LENGTH = 300;
    private static final Pattern MISSING_COLLATION = Pattern.compile("no such collation sequence: (.+)\\)$");
    private static final Pattern MISSING_FUNCTION =
            Pattern.compile("(?:unknown|no such) function: (.+?)(?:\\(\\))?\\)$");
    private static final Pattern INDEX_FINDING = Pattern.compile("(?s)(?:row|wrong #|non-unique).*? index (.+)");

    /** The indexes whose every key is a stored column in binary order. */
    private static final String PLAIN_INDEXES = """
            SELECT i.name FROM sqlite_schema t, pragma_index_list(t.name) i
            WHERE t.type = 'table' AND t.rootpage > 0 AND NOT i.partial AND NOT EXISTS (
              SELECT 1 FROM pragma_index_xinfo(i.name) k LEFT JOIN pragma_table_xinfo(t.name) c ON c.cid = k.cid
              WHERE k.cid = -2 OR upper(k.coll) <> 'BINARY' OR c.hidden = 2)""";

    private final SQLiteConnection db;
    private final SnapshotFile.Progress observer;
    private final Set<String> stubs = new HashSet<>();
    private final Set<String> plainIndexes = new HashSet<>();
    private @Nullable Exception cancellation;

    private IntegrityCheck(SQLiteConnection db, SnapshotFile.Progress observer) {
        this.db = db;
        this.observer = observer;
    }

    /**
     * Checks a private copy. The connection must not be used for commands afterwards.
     *
     * @throws SQLException with the code {@code SQLITE_CORRUPT} if the check fails
     * @throws IOException if the observer has cancelled the check
     */
    public static void run(SQLiteConnection db, SnapshotFile.Progress observer) throws IOException, SQLException {
        requireUsable(db);
        checkPages(db, observer);
    }

    /** The part of {@link #run} that only reads. */
    public static void checkPages(SQLiteConnection db, SnapshotFile.Progress observer)
            throws IOException, SQLException {
        IntegrityCheck check = new IntegrityCheck(db, observer);
        setHandler(db, INSTRUCTIONS_PER_REPORT, check);
        try {
            check.checkAll();
        } catch (SQLException e) {
            if (check.cancellation != null) {
                throw new IOException("the check was cancelled", check.cancellation);
            }
            throw e;
        } finally {
            clearHandler(db);
        }
    }

    /**
     * Checks what {@code integrity_check} leaves out: the header's fields, and the definitions of the adapter's own tables.
     *
     * @param db a connection without the application's settings, to a writable file
     */
    public static void requireUsable(SQLiteConnection db) throws SQLException {
        try {
            if (Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE name = 'balsa_records'")) {
                Sqlite.execute(db, "SELECT key, value FROM balsa_records LIMIT 0");
                Sqlite.execute(db, "DELETE FROM balsa_records WHERE 0");
            }
            if (Sqlite.hasRow(db, "SELECT 1 FROM sqlite_schema WHERE name = 'balsa_strict'")) {
                Sqlite.execute(db, "SELECT version, seed FROM balsa_strict");
            }
        } catch (SQLException e) {
            int code = e.getErrorCode();
            if (code == SQLiteErrorCode.SQLITE_ERROR.code || isReadOnlyByHeader(e)) {
                throw corrupt("the header or the schema is invalid: " + e.getMessage());
            } else if (code != SQLiteErrorCode.SQLITE_BUSY.code) { // an outside reader holds the lock
                throw e;
            }
        }
    }

    private static boolean isReadOnlyByHeader(SQLException failure) {
        return LocalFaults.driverError(failure)
                .filter(error -> error.getResultCode() == SQLiteErrorCode.SQLITE_READONLY)
                .isPresent();
    }

    public static SQLiteException corrupt(String finding) {
        return new SQLiteException("[SQLITE_CORRUPT] " + finding, SQLiteErrorCode.SQLITE_CORRUPT);
    }

    private void checkAll() throws SQLException {
        Sqlite.execute(db, "PRAGMA cache_size = -" + CACHE_KIB);
        Sqlite.execute(db, "PRAGMA ignore_check_constraints = ON");
        plainIndexes.addAll(column(PLAIN_INDEXES));
        if (!check(Integer.toString(Integer.MAX_VALUE))) {
            // For example, a virtual table needs an extension. That must not hide the other tables.
            for (String table : column("SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0")) {
                var _ = check("'" + table.replace("'", "''") + "'");
            }
        }
    }

    /** Returns false if the schema needs something that no stub can replace. */
    private boolean check(String argument) throws SQLException {
        while (true) {
            try (PreparedStatement pragma = db.prepareStatement("PRAGMA integrity_check(" + argument + ")");
                    ResultSet findings = pragma.executeQuery()) {
                while (findings.next()) {
                    requireHarmless(findings.getString(1));
                }
                return true;
            } catch (SQLException e) {
                LocalFaults.requireSqlError(e);
                if (!stubWhatIsMissing(String.valueOf(e.getMessage()))) {
                    return false;
                }
            }
        }
    }

    private void requireHarmless(String finding) throws SQLException {
        Matcher index = INDEX_FINDING.matcher(finding);
        if (finding.startsWith("*** in database") || (index.matches() && plainIndexes.contains(index.group(1)))) {
            String line = finding.replace("*** in database main ***\n", "").replace("\n", "; ");
            throw corrupt("integrity_check: " + line.substring(0, Math.min(line.length(), MAX_FINDING_LENGTH)));
        }
    }

    private boolean stubWhatIsMissing(String error) throws SQLException {
        Matcher collation = MISSING_COLLATION.matcher(error);
        Matcher function = MISSING_FUNCTION.matcher(error);
        if (!stubs.add(error)) {
            return false;
        } else if (collation.find()) {
            Collation.create(db, collation.group(1), new StubCollation());
            return true;
        } else if (function.find()) {
            Function.create(db, function.group(1), new StubFunction(), Function.FLAG_DETERMINISTIC);
            return true;
        }
        stubs.remove(error);
        return false;
    }

    private List<String> column(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    // The driver's native loop cannot handle an exception.
    @Override
    protected int progress() {
        try {
            observer.step();
            return 0;
        } catch (IOException | RuntimeException e) {
            cancellation = e;
            return 1;
        }
    }

    private static final class StubCollation extends Collation {
        @Override
        protected int xCompare(String first, String second) {
            return first.compareTo(second);
        }
    }

    private static final class StubFunction extends Function {
        @Override
        protected void xFunc() throws SQLException {
            result();
        }
    }
}
