package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.Command;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.StateContents;
import io.balsa.raft.sqlite.copy.SqliteContents;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.sqlite.Collation;
import org.sqlite.Function;

class SqliteContentsTest {

    private static final String SCHEMA = """
            CREATE TABLE balsa_records (key INTEGER PRIMARY KEY, value BLOB);
            CREATE TABLE plain (a, b);
            CREATE TABLE "odd "" name" (rowid, v, twice AS (twice(v)));
            CREATE TABLE keyed (k TEXT COLLATE backwards, n, v, PRIMARY KEY (k, n DESC)) WITHOUT ROWID;
            CREATE INDEX covering ON keyed (v);
            CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT);
            CREATE VIRTUAL TABLE notes USING fts5(body);
            CREATE VIRTUAL TABLE terms USING fts5(body, content='');
            CREATE VIRTUAL TABLE "no sizes" USING fts5(body, content='', columnsize=0, detail=none);
            CREATE VIRTUAL TABLE old USING fts4(body, content='', matchinfo=fts3);
            CREATE VIRTUAL TABLE boxes USING rtree(id, low, high);
            """;
    private static final String ROWS = """
            INSERT INTO plain VALUES (1, 'x'), (CAST(x'ff' AS TEXT), NULL), ('', x'');
            INSERT INTO "odd "" name" VALUES (9, 1), (8, 2);
            INSERT INTO keyed VALUES ('a', 1, 3), ('a', 2, 2), ('b', 1, 1);
            INSERT INTO counted DEFAULT VALUES;
            INSERT INTO notes VALUES ('first note');
            INSERT INTO notes VALUES ('second note');
            INSERT INTO terms (rowid, body) VALUES (4, 'only indexed');
            INSERT INTO "no sizes" (rowid, body) VALUES (1, 'one');
            INSERT INTO "no sizes" (rowid, body) VALUES (2, 'one two');
            INSERT INTO old (rowid, body) VALUES (1, 'one');
            INSERT INTO old (rowid, body) VALUES (2, 'one two');
            INSERT INTO boxes VALUES (2, 0, 1), (1, 5, 6);
            """;

    @TempDir
    private Path directory;

    @Test
    void layoutTransactionsStatisticsAndRecordsMakeNoDifference() throws Exception {
        Path first = create("first", SCHEMA + ROWS);
        Path second = create(
                "second",
                "PRAGMA page_size = 1024; PRAGMA auto_vacuum = FULL; CREATE TABLE gone (x); BEGIN;" + SCHEMA + ROWS
                        + "COMMIT; DROP TABLE gone; INSERT INTO balsa_records VALUES (1, x'01'); ANALYZE; VACUUM");

        assertThat(contents(second))
                .isEqualTo(contents(first))
                .containsOnlyKeys(
                        "schema",
                        "table plain",
                        "table odd \" name",
                        "table keyed",
                        "table counted",
                        "table sqlite_sequence",
                        "table notes_content",
                        "table notes_docsize",
                        "table terms_docsize",
                        "table boxes",
                        "terms of table notes",
                        "terms of table terms",
                        "terms of table no sizes",
                        "terms of table old");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UPDATE plain SET a = 1.0 WHERE rowid = 1                  | table plain
            UPDATE plain SET b = x'78' WHERE rowid = 1                | table plain
            UPDATE plain SET a = CAST(x'fe' AS TEXT) WHERE rowid = 2  | table plain
            UPDATE plain SET b = NULL WHERE rowid = 3                 | table plain
            UPDATE plain SET rowid = 7 WHERE rowid = 3                | table plain
            UPDATE "odd "" name" SET _rowid_ = 5 WHERE v = 2          | table odd " name
            DELETE FROM keyed WHERE v = 2                             | table keyed
            UPDATE sqlite_sequence SET seq = 9                        | table sqlite_sequence
            UPDATE notes SET body = 'First note!' WHERE rowid = 1     | table notes_content
            DELETE FROM terms_docsize                                 | table terms_docsize
            INSERT INTO "no sizes" ("no sizes") VALUES ('delete-all') | terms of table no sizes
            INSERT INTO old (rowid, body) VALUES (3, 'two')           | terms of table old
            UPDATE boxes SET high = 9 WHERE id = 1                    | table boxes
            DROP INDEX covering                                       | schema
            CREATE VIEW seen AS SELECT 1                              | schema
            PRAGMA user_version = 3                                   | schema
            """)
    void anEditChangesOnlyItsPart(String edit, String part) throws Exception {
        Path file = create("edited", "BEGIN;" + SCHEMA + ROWS + "COMMIT");
        Map<String, String> before = contents(file);

        create("edited", edit);

        Map<String, String> after = contents(file);
        assertThat(before.keySet().stream().filter(name -> !before.get(name).equals(after.get(name))))
                .containsExactly(part);
    }

    @Test
    void theEncodingIsFixed() throws Exception {
        Path file = create("golden", "CREATE TABLE t (a, b, c, d, e); INSERT INTO t VALUES (NULL, 2, 0.5, 'é', x'07')");

        assertThat(contents(file))
                .containsEntry(
                        "table t",
                        "010000000000000001" + "00" + "010000000000000002" + "023fe0000000000000" + "0300000002c3a9"
                                + "040000000107")
                .containsEntry(
                        "schema",
                        "010000000000000000".repeat(2) + "03000000057461626c65" + "030000000174" + "030000001e"
                                + "435245415445205441424c4520742028612c20622c20632c20642c206529");
    }

    @Test
    void aViewNeitherBlocksNorSeesLaterWrites() throws Exception {
        Path file = create("live", "PRAGMA journal_mode = WAL;" + SCHEMA + ROWS);
        Map<String, String> before = contents(file);

        try (StateContents view = SqliteContents.capture(file)) {
            create("live", "DELETE FROM plain; DROP TABLE keyed; VACUUM");

            assertThat(read(view)).isEqualTo(before).isNotEqualTo(contents(file));
        }
    }

    @Test
    void aViewOutlivesAReplacementAndTheCloseOfItsDatabase() throws Exception {
        SqliteStateMachine machine = new SqliteStateMachine(directory.resolve("live"), (db, command) -> {
            Sqlite.execute(db, "CREATE TABLE t AS SELECT 1");
            return new byte[0];
        });
        StateContents view;
        try (machine) {
            machine.open((key, value) -> {});
            machine.clear();
            machine.apply(new Command(1, 1, ByteBuffer.allocate(0)));
            machine.commit(new RecordChanges(true, List.of(), Map.of()));
            view = machine.captureContents().orElseThrow();

            machine.clear();
        }

        try (view) {
            assertThat(read(view)).containsKey("table t");
        }
        assertThat(contents(directory.resolve("live"))).doesNotContainKey("table t");
    }

    @Test
    void aMissingFileIsReportedAndNotCreated() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> SqliteContents.capture(directory.resolve("missing")))
                .withMessageContaining("missing");

        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).isEmpty();
        }
    }

    private Path create(String name, String script) throws SQLException {
        Path file = directory.resolve(name);
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = db.createStatement()) {
            Collation.create(db, "backwards", new Collation() {
                @Override
                protected int xCompare(String left, String right) {
                    return right.compareTo(left);
                }
            });
            Function twice = new Function() {
                @Override
                protected void xFunc() throws SQLException {
                    result(2 * value_long(0));
                }
            };
            Function.create(db, "twice", twice, 1, Function.FLAG_DETERMINISTIC);
            statement.executeUpdate("PRAGMA synchronous = OFF;" + script);
        }
        return file;
    }

    private static Map<String, String> contents(Path file) throws IOException {
        try (StateContents view = SqliteContents.capture(file)) {
            return read(view);
        }
    }

    private static Map<String, String> read(StateContents view) throws IOException {
        Map<String, ByteArrayOutputStream> parts = new TreeMap<>();
        view.writeTo(name -> parts.computeIfAbsent(name, _ -> new ByteArrayOutputStream()));
        Map<String, String> hex = new TreeMap<>();
        parts.forEach((name, bytes) -> hex.put(name, HexFormat.of().formatHex(bytes.toByteArray())));
        return hex;
    }
}
