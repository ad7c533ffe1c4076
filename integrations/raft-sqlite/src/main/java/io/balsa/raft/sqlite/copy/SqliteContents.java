package io.balsa.raft.sqlite.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.StateContents;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.sqlite.Collation;
import org.sqlite.SQLiteConfig;

/**
 * The schema and rows of a database, read in one transaction on a connection of its own, which has seen none of the writer's
 * cached pages and runs no application code. Row ids are included, because commands can see them. Statistics and ordinary indexes
 * are derived data, and are left out.
 *
 * <p>Nodes of different releases compare these bytes, so the encoding must not change.
 */
public final class SqliteContents implements StateContents {

    private static final String SCHEMA = """
            SELECT type, name, sql FROM sqlite_schema
            WHERE sql IS NOT NULL AND name <> 'balsa_records' AND name NOT GLOB 'sqlite_*' ORDER BY type, name""";
    private static final String VERSIONS = "SELECT * FROM pragma_user_version, pragma_application_id";

    // The pages of a full-text index depend on where transactions ended, so FULL_TEXT_TABLES reads its terms
    // instead. An R-tree's nodes depend on the page size, so it is read as a virtual table.
    private static final String TABLES = """
            SELECT name FROM pragma_table_list AS t WHERE schema = 'main' AND CASE type
                WHEN 'table' THEN name = 'sqlite_sequence' OR (name <> 'balsa_records' AND name NOT GLOB 'sqlite_*')
                WHEN 'shadow' THEN name GLOB '*_content' OR name GLOB '*_docsize'
                WHEN 'virtual' THEN EXISTS (
                    SELECT 1 FROM pragma_table_list WHERE type = 'shadow' AND name = t.name || '_node')
                END ORDER BY name""";

    // The second column is 1 for FTS5, and 0 for FTS3 and FTS4.
    private static final String FULL_TEXT_TABLES = """
            SELECT t.name, s.name = t.name || '_idx' FROM pragma_table_list AS t, pragma_table_list AS s
            WHERE t.schema = 'main' AND t.type = 'virtual' AND s.type = 'shadow'
                AND s.name IN (t.name || '_idx', t.name || '_segdir') ORDER BY t.name""";

    // A virtual generated column may call the application's functions.
    private static final String STORED_COLUMNS =
            "SELECT name FROM pragma_table_xinfo(?) WHERE hidden IN (0, 3) ORDER BY cid";
    private static final String CLUSTERED_KEY = """
            SELECT c.name, c.coll, c.desc FROM pragma_table_list(?) AS t, pragma_index_list(t.name) AS i,
                pragma_index_xinfo(i.name) AS c
            WHERE t.wr AND i.origin = 'pk' AND c.key ORDER BY c.seqno""";
    private static final List<String> BUILT_IN_COLLATIONS = List.of("BINARY", "NOCASE", "RTRIM");

    private static final int NULL = 0;
    private static final int INTEGER = 1;
    private static final int REAL = 2;
    private static final int TEXT = 3;
    private static final int BLOB = 4;
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private final Path file;
    private final Connection db;

    private SqliteContents(Path file, Connection db) {
        this.file = file;
        this.db = db;
    }

    /** Pins the committed state of a database in WAL mode, whose log cannot be reset until the view is closed. */
    public static SqliteContents capture(Path file) throws IOException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        try {
            SqliteContents contents = new SqliteContents(file, config.createConnection("jdbc:sqlite:" + file.toUri()));
            contents.pin();
            return contents;
        } catch (SQLException e) {
            throw unreadable(file, e);
        }
    }

    private void pin() throws SQLException {
        try {
            db.setAutoCommit(false);
            rows("SELECT 1 FROM sqlite_schema LIMIT 1"); // BEGIN alone pins nothing
        } catch (SQLException e) {
            db.close();
            throw e;
        }
    }

    @Override
    public void writeTo(Function<String, OutputStream> parts) throws IOException {
        try {
            OutputStream schema = parts.apply("schema");
            write(VERSIONS, schema);
            write(SCHEMA, schema);
            for (List<String> row : rows(TABLES)) {
                String table = row.get(0);
                OutputStream out = parts.apply("table " + table);
                write(selectAll(table), out);
            }
            for (List<String> row : rows(FULL_TEXT_TABLES)) {
                String table = quote(row.get(0));
                String module = row.get(1).equals("1")
                        ? "fts5vocab(main, " + table + ", instance)"
                        : "fts4aux(main, " + table + ")";
                writeTerms(module, parts.apply("terms of table " + row.get(0)));
            }
        } catch (SQLException e) {
            throw unreadable(file, e);
        }
    }

    /** Both modules list the terms in order, without sorting. A read-only connection can create temporary tables. */
    private void writeTerms(String module, OutputStream out) throws SQLException, IOException {
        Sqlite.execute(db, "CREATE VIRTUAL TABLE temp.balsa_terms USING " + module);
        write("SELECT * FROM temp.balsa_terms", out);
        Sqlite.execute(db, "DROP TABLE temp.balsa_terms");
    }

    /** A query that reads the table's own tree in its own order, so that nothing is sorted. */
    private String selectAll(String table) throws SQLException {
        if (table.equals("sqlite_sequence")) {
            return "SELECT name, seq FROM sqlite_sequence ORDER BY name";
        }
        String columns = rows(STORED_COLUMNS, table).stream()
                .map(column -> quote(column.getFirst()))
                .collect(Collectors.joining(", "));
        List<String> order = new ArrayList<>();
        for (List<String> key : rows(CLUSTERED_KEY, table)) {
            declareCollation(key.get(1));
            order.add(quote(key.get(0)) + " COLLATE " + quote(key.get(1))
                    + (key.get(2).equals("0") ? "" : " DESC"));
        }
        String from = " FROM " + quote(table);
        if (!order.isEmpty()) {
            return "SELECT " + columns + from + " ORDER BY " + String.join(", ", order);
        }
        List<List<String>> names = rows("SELECT lower(name) FROM pragma_table_xinfo(?)", table);
        return Stream.of("rowid", "_rowid_", "oid")
                .filter(alias -> !names.contains(List.of(alias)))
                .findFirst()
                .map(rowid -> "SELECT " + rowid + ", " + columns + from + " ORDER BY " + rowid)
                .orElse("SELECT " + columns + from + " NOT INDEXED");
    }

    /** SQLite wants to know a key's collation, although a scan in key order never calls it. */
    private void declareCollation(String name) throws SQLException {
        if (!BUILT_IN_COLLATIONS.contains(name.toUpperCase(Locale.ROOT))) {
            Collation.create(db, name, new Collation() {
                @Override
                protected int xCompare(String left, String right) {
                    return left.compareTo(right);
                }
            });
        }
    }

    private static String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    private List<List<String>> rows(String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<List<String>> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    List<String> row = new ArrayList<>();
                    for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                        row.add(result.getString(column));
                    }
                    rows.add(row);
                }
            }
            return rows;
        }
    }

    private void write(String sql, OutputStream target) throws SQLException, IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target));
        try (PreparedStatement statement = db.prepareStatement(sql);
                ResultSet rows = statement.executeQuery()) {
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                for (int column = 1; column <= columns; column++) {
                    writeValue(rows, column, out);
                }
            }
        }
        out.flush();
    }

    private static void writeValue(ResultSet row, int column, DataOutputStream out) throws SQLException, IOException {
        Object value = row.getObject(column);
        switch (value) {
            case null -> out.write(NULL);
            case Double real -> {
                out.write(REAL);
                out.writeDouble(real);
            }
            case Number integer -> {
                out.write(INTEGER);
                out.writeLong(integer.longValue());
            }
            case String text -> {
                boolean malformed = text.indexOf(REPLACEMENT_CHARACTER) >= 0; // decoding may have hidden a difference
                writeBytes(TEXT, malformed ? row.getBytes(column) : text.getBytes(UTF_8), out);
            }
            default -> writeBytes(BLOB, (byte[]) value, out);
        }
    }

    private static void writeBytes(int type, byte[] bytes, DataOutputStream out) throws IOException {
        out.write(type);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static IOException unreadable(Path file, SQLException cause) {
        return new IOException("cannot read SQLite database " + file + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        try {
            db.close();
        } catch (SQLException e) {
            throw new IllegalStateException("cannot release the view of " + file + ": " + e, e);
        }
    }
}
