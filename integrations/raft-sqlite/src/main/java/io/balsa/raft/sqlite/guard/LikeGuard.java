package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Hazard.Reason;
import io.balsa.raft.sqlite.rules.Inspector.Finding;
import io.balsa.raft.sqlite.rules.Inspector.Trait;
import io.balsa.raft.sqlite.rules.Program;
import io.balsa.raft.sqlite.rules.Scope;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.sqlite.Function;

/**
 * Protects the indexes and generated columns that use {@code LIKE} from {@code PRAGMA case_sensitive_like}. The pragma replaces that
 * function for the life of the connection, with one that SQLite does not accept in such a definition. A write can then corrupt
 * the index, and SQLite cannot load the schema again. Not thread-safe.
 */
final class LikeGuard {

    private static final String IS_SENSITIVE = "SELECT 'a' NOT LIKE 'A'";
    private static final String CANDIDATES =
            ".sqlite_schema WHERE type IN ('table', 'index') AND instr(upper(sql), 'LIKE') ORDER BY rowid";

    private final Connection db;
    private final boolean configured;
    private boolean replaced;

    // What the current work has done.
    private boolean defined;
    private boolean mayRestoreUse;
    private boolean setSavepoint;

    /** @param configured whether the application has already replaced the function */
    LikeGuard(Connection db, boolean configured) {
        this.db = db;
        this.configured = configured;
    }

    /** Whether SQLite would call the schema malformed if it had to load it again. */
    static boolean preventsReload(Connection db) throws SQLException {
        return !users(db).isEmpty() && !isDeterministic(db);
    }

    /** Called with each statement that is otherwise admitted. A statement without a hazard is taken to run. */
    Optional<Hazard> check(String sql, Finding finding, Scope scope) throws SQLException {
        boolean replaces = finding.has(Trait.REPLACES_LIKE);
        boolean defines = finding.has(Trait.DEFINES);
        boolean saves = finding.has(Trait.SETS_SAVEPOINT);
        if (!replaced && !replaces && !defines) {
            setSavepoint |= saves;
            return Optional.empty();
        }
        Set<String> users = users(db);
        if (scope.sharesTransaction()) {
            // After a schema change, a rollback to any savepoint loads the schema again.
            boolean mayReload = defined && (replaces ? setSavepoint : saves) && (mayRestoreUse || !users.isEmpty());
            if (mayReload || (replaced && defines && !users.isEmpty())) {
                return Optional.of(new Hazard("a schema change", Reason.LIKE));
            }
        }
        if (replaced && !defines && !users.isEmpty() && (configured || Sqlite.number(db, IS_SENSITIVE) == 1)) {
            Optional<String> table = Program.writtenTables(db, sql).stream()
                    .filter(users::contains)
                    .findFirst();
            if (table.isPresent()) {
                return Optional.of(new Hazard("a write to " + table.get(), Reason.LIKE));
            }
        }
        replaced |= replaces;
        defined |= defines;
        mayRestoreUse |= defines && !users.isEmpty();
        setSavepoint |= saves;
        return Optional.empty();
    }

    void endWork() {
        defined = false;
        mayRestoreUse = false;
        setSavepoint = false;
    }

    private static boolean isDeterministic(Connection db) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet functions = statement.executeQuery("PRAGMA function_list")) {
            while (functions.next()) {
                if (functions.getString("name").equalsIgnoreCase("like")
                        && (functions.getInt("flags") & Function.FLAG_DETERMINISTIC) == 0) {
                    return false;
                }
            }
            return true;
        }
    }

    /** The lower-case names of the tables with such a definition. Errs towards more. */
    private static Set<String> users(Connection db) throws SQLException {
        Set<String> tables = new HashSet<>();
        for (String database : Sql.hasTemporaryDatabase(db) ? List.of("main", "temp") : List.of("main")) {
            try (Statement statement = db.createStatement();
                    ResultSet rows =
                            statement.executeQuery("SELECT type, tbl_name, sql FROM " + database + CANDIDATES)) {
                while (rows.next()) {
                    SqlStatement sql = SqlStatement.split(rows.getString(3)).getFirst();
                    boolean computes = rows.getString(1).equals("index")
                            || IntStream.range(0, sql.tokens().size()).anyMatch(at -> sql.has(at, "AS", "("));
                    if (computes
                            && (sql.tokens().contains("LIKE") || sql.tokens().contains("\"LIKE"))) {
                        tables.add(rows.getString(2).toLowerCase(Locale.ROOT));
                    }
                }
            }
        }
        return tables;
    }
}
