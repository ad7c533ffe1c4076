package io.balsa.raft.sqlite.rules;

import io.balsa.raft.sqlite.jdbc.LocalFaults;
import io.balsa.raft.sqlite.jdbc.Sql;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Program.Tree;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names what a {@link Program} refers to by number. It is valid for one connection until the schema changes. Not thread-safe. */
public final class Catalog {

    public static final String RECORDS = "balsa_records";
    static final List<String> OWN_TABLES = List.of(RECORDS, "balsa_strict");
    public static final String OWN_SAVEPOINT = "balsa_command";
    public static final String OWN_DATABASE = "balsa_scratch";
    public static final String STATISTICS_PREFIX = "sqlite_stat";

    /** Virtual tables that show the file's layout or the connection. The driver's build of SQLite has only the first. */
    private static final List<String> LOCAL_TABLES = List.of("dbstat", "sqlite_dbpage", "sqlite_stmt");

    private static final List<String> WATCHED_WORDS = Stream.of(
                    OWN_TABLES,
                    LOCAL_TABLES,
                    ProgramRules.LOCAL_FUNCTIONS,
                    List.of(OWN_DATABASE, "pragma_", "rollback", "sqlite_schema", "sqlite_master", "sqlite_temp_"),
                    List.of(STATISTICS_PREFIX))
            .flatMap(List::stream)
            .toList();

    private final Connection db;
    private final Map<Tree, String> tables = new HashMap<>();
    private final List<String> shadowTables;
    private boolean watched;
    private @Nullable Map<String, String> localTables;

    Catalog(Connection db) throws SQLException {
        this.db = db;
        shadowTables = findShadowTables(db);
        String select = "SELECT 0, rootpage, tbl_name, sql FROM main.sqlite_schema";
        if (Sql.hasTemporaryDatabase(db)) {
            select += " UNION ALL SELECT 1, rootpage, tbl_name, sql FROM temp.sqlite_schema";
        }
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(select)) {
            while (rows.next()) {
                Tree tree = new Tree(rows.getInt(1), (int) rows.getLong(2)); // EXPLAIN prints a page as a signed int
                String table = rows.getString(3).toLowerCase(Locale.ROOT);
                String sql = rows.getString(4);
                if (tree.rootPage() != 0) {
                    tables.put(tree, table);
                }
                watched |= !OWN_TABLES.contains(table)
                        && !shadowTables.contains(table)
                        && sql != null
                        && hasWatchedWord(sql);
                watched |= tree.database() == Program.TEMP && sql != null && !sql.startsWith("CREATE TRIGGER");
            }
        }
    }

    /**
     * Whether a query or a change of rows could touch anything that the rules watch. However it is quoted, a name must be spelled in
     * the statement or in the schema, so a statement for which this is false need not be compiled.
     */
    boolean mayMatter(String sql) {
        return watched || hasWatchedWord(sql);
    }

    /** The table that a tree belongs to, in lower case. */
    Optional<String> table(Tree tree) {
        return Optional.ofNullable(tables.get(tree));
    }

    boolean isStatistics(Tree tree) {
        return table(tree).orElse("").startsWith(STATISTICS_PREFIX);
    }

    /** The tables in which virtual tables keep their data, in lower case. */
    List<String> shadowTables() {
        return shadowTables;
    }

    /** The name of the virtual table at an address, if its rows differ between nodes. */
    Optional<String> localTable(String address) throws SQLException {
        if (localTables == null) {
            Map<String, String> found = new HashMap<>();
            for (String name : localNames()) {
                try {
                    Program.compile(db, "SELECT * FROM " + name).virtualTables.forEach(table -> found.put(table, name));
                } catch (SQLException e) {
                    LocalFaults.requireSqlError(e); // SQLite has no such table
                }
            }
            localTables = found;
        }
        return Optional.ofNullable(localTables.get(address));
    }

    static List<String> localNames() {
        return Stream.concat(LOCAL_TABLES.stream(), Pragmas.localTables()).toList();
    }

    private static List<String> findShadowTables(Connection db) throws SQLException {
        if (!Sqlite.hasRow(db, "SELECT 1 FROM main.sqlite_schema WHERE type = 'table' AND rootpage = 0")) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("PRAGMA main.table_list")) {
            while (rows.next()) {
                if (rows.getString("type").equals("shadow") && !isLeftToApplication(db, rows.getString("name"))) {
                    names.add(rows.getString("name").toLowerCase(Locale.ROOT));
                }
            }
        }
        return List.copyOf(names);
    }

    // SQLite goes by the name alone, even if the options of a full-text table say that it has no such table.
    private static boolean isLeftToApplication(Connection db, String table) throws SQLException {
        int separator = table.lastIndexOf('_');
        String owner = Sql.literal(table.substring(0, separator));
        List<String> definitions = Sql.column(
                db, "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND name = " + owner + " COLLATE NOCASE");
        if (definitions.isEmpty()) {
            return false;
        }
        SqlStatement sql = SqlStatement.split(definitions.getFirst()).getFirst();
        boolean fts3 = sql.name(sql.tokens().indexOf("USING") + 1).equals("FTS3"); // it has no options
        return switch (table.substring(separator + 1).toLowerCase(Locale.ROOT)) {
            case "content" ->
                !fts3
                        && option(sql, "CONTENT").isPresent()
                        && !option(sql, "CONTENTLESS_UNINDEXED").orElse("").equals("1");
            case "docsize" ->
                fts3
                        || option(sql, "COLUMNSIZE").orElse("").equals("0")
                        || option(sql, "MATCHINFO").isPresent();
            default -> false;
        };
    }

    private static Optional<String> option(SqlStatement sql, String name) {
        Optional<String> last = Optional.empty();
        for (int at = 0; at < sql.tokens().size(); at++) {
            if (sql.has(at, "(", name, "=") || sql.has(at, ",", name, "=")) {
                last = Optional.of(sql.name(at + 3));
            }
        }
        return last;
    }

    private boolean hasWatchedWord(String sql) {
        String text = sql.toLowerCase(Locale.ROOT);
        return containsAny(text, WATCHED_WORDS) || containsAny(text, shadowTables);
    }

    private static boolean containsAny(String text, List<String> words) {
        for (String word : words) {
            if (text.contains(word)) {
                return true;
            }
        }
        return false;
    }
}
