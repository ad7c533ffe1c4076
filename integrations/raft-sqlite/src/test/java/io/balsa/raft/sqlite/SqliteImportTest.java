package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.imports.DatabaseImport;
import io.balsa.raft.storage.FileManifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SqliteImportTest {

    private static final SqliteCommands COMMANDS = (db, command) -> new byte[0];
    private static final String MANY_ROWS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000)"
                    + " INSERT INTO notes SELECT i FROM n";

    @TempDir
    private Path directory;

    private Path source;
    private Path backup;

    @BeforeEach
    void createDirectory() throws IOException {
        source = Files.createDirectory(directory.resolve("source")).resolve("shop.db");
        backup = directory.resolve("backup");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "page_size = 4096",
                "page_size = 512",
                "page_size = 65536",
                "encoding = 'UTF-16le'",
                "auto_vacuum = FULL"
            })
    void carriesRowIdsSequencesVirtualTablesAndHeaderFields(String pragma) throws Exception {
        create(
                "PRAGMA " + pragma,
                "PRAGMA journal_mode = WAL",
                "PRAGMA user_version = 7",
                "PRAGMA application_id = 8",
                "CREATE TABLE notes (text)",
                "INSERT INTO notes (rowid, text) VALUES (5, 'é'), (9, 'b')",
                "CREATE TABLE ids (id INTEGER PRIMARY KEY AUTOINCREMENT)",
                "INSERT INTO ids VALUES (41)",
                "DELETE FROM ids",
                "CREATE VIRTUAL TABLE words USING fts5(text)",
                "INSERT INTO words VALUES ('balsa wood')");

        assertThat(imported(
                        "SELECT rowid || text FROM notes ORDER BY rowid",
                        "SELECT seq FROM sqlite_sequence",
                        "SELECT text FROM words WHERE words MATCH 'wood'",
                        "PRAGMA user_version",
                        "PRAGMA application_id"))
                .containsExactly("5é", "9b", "41", "balsa wood", "7", "8");
    }

    @Test
    void writesAPrivateBackup() throws Exception {
        create("CREATE TABLE notes (text)", "INSERT INTO notes VALUES ('secret')");

        assertThat(imported("SELECT text FROM notes")).containsExactly("secret");

        assertThat(backup).isNotEmptyFile();
        assertThat(OtherUsers.readableIn(directory)).containsExactly(source);
    }

    @ParameterizedTest
    @CsvSource({"WAL, -wal", "DELETE, -journal"})
    void carriesExactlyTheCommittedRowsOfACrashedDatabaseAndLeavesItUntouched(String mode, String log)
            throws Exception {
        Path running = directory.resolve("running.db");
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + running)) {
            execute(
                    db,
                    "PRAGMA journal_mode = " + mode,
                    "PRAGMA cache_size = 5",
                    "CREATE TABLE notes (text)",
                    MANY_ROWS);
            execute(db, "BEGIN", "UPDATE notes SET text = 0"); // spills uncommitted pages
            Files.copy(running, source);
            Files.copy(Path.of(running + log), Path.of(source + log));
        }
        Map<Path, String> before = Directories.fingerprints(source.getParent());

        assertThat(imported("SELECT count(DISTINCT text) FROM notes")).containsExactly("20000");

        assertThat(Directories.fingerprints(source.getParent())).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CREATE TABLE Balsa_Records (x) | reserved: [Balsa_Records]",
                "CREATE VIRTUAL TABLE places USING rtree(id, x, y) | virtual table places is unusable",
                "CREATE TABLE t (x TEXT COLLATE rtrim UNIQUE) | no such collation sequence: other"
            })
    void refusesASchemaThatTheNodesCannotUse(String schema, String reason) throws Exception {
        create(
                schema,
                "PRAGMA writable_schema = ON",
                "UPDATE sqlite_schema SET sql = replace(replace(sql, 'rtree', 'other'), 'rtrim', 'other')");

        assertRefused(reason);
    }

    @Test
    void theImportedDatabaseIsStrict() throws Exception {
        create("CREATE TABLE notes (text, written DEFAULT CURRENT_TIMESTAMP)");

        assertThat(imported("SELECT count(*) FROM balsa_strict")).containsExactly("1");
    }

    @ParameterizedTest
    @ExtendWith(ProgramChecksLevel.class)
    @ValueSource(ints = {512, 4096})
    void deferredKeysAndRollbackClausesFailOnlyTheirCommand(int pageBytes) throws Exception {
        create(
                "PRAGMA page_size = " + pageBytes,
                "CREATE TABLE t (id UNIQUE ON CONFLICT ROLLBACK, parent REFERENCES t (id) DEFERRABLE INITIALLY DEFERRED)",
                "CREATE TRIGGER g AFTER DELETE ON t BEGIN SELECT RAISE(ROLLBACK, 'no'); END",
                "INSERT INTO t VALUES (0, 'orphan')");

        try (SqliteStateMachine machine = replica(new Script("PRAGMA foreign_keys = ON", ""))) {
            assertThat(Script.run(machine, "INSERT INTO t VALUES (1, 2)\nINSERT INTO t VALUES (2, 1)"))
                    .isEmpty();
            assertThat(Script.run(machine, "INSERT INTO t VALUES (3, 4)")).contains("CONSTRAINT_FOREIGNKEY");
            assertThat(Script.run(machine, "INSERT INTO t VALUES (1, 1)")).contains("CONSTRAINT_UNIQUE");
            assertThat(Script.run(machine, "DELETE FROM t")).contains("CONSTRAINT_TRIGGER");

            machine.commit(Script.POSITION);
            assertThat(Script.query(machine, "SELECT id FROM t ORDER BY id")).isEqualTo("0,1,2");
        }
    }

    @Test
    void refusesAnIndexThatContradictsItsTable() throws Exception {
        create(
                "CREATE TABLE t (x, y)",
                "CREATE INDEX i ON t (x)",
                "INSERT INTO t VALUES (1, 2)",
                "PRAGMA writable_schema = ON",
                "UPDATE sqlite_schema SET sql = 'CREATE INDEX i ON t (y)' WHERE name = 'i'");

        assertRefused("integrity_check: row 1 missing from index i");
    }

    @Test
    void refusesWhatIsNotADatabase() throws IOException {
        assertRefused("missing");

        Files.writeString(source, "encrypted, or something else".repeat(200));
        assertRefused("not a database");
    }

    @Test
    void stopsInTheMiddleOfTheIntegrityCheck() throws Exception {
        create("CREATE TABLE notes (text UNIQUE)", MANY_ROWS);
        AtomicInteger reports = new AtomicInteger();
        DatabaseImport cancelled = SqliteImport.of(source, COMMANDS).progress((stage, percent) -> {
            if (stage == DatabaseImport.Stage.CHECKING && reports.incrementAndGet() == 2) {
                throw new IOException("cancelled at " + percent);
            }
        });

        assertThatThrownBy(() -> cancelled.writeBackup("shop", backup)).hasMessageEndingWith("cancelled at 0");

        assertThat(directory.toFile().list()).containsExactly("source");
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(this::imported)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot import SQLite database " + source)
                .hasMessageContaining(reason);
        assertThat(directory.toFile().list()).containsExactly("source");
    }

    private List<String> imported(String... queries) throws IOException {
        try (SqliteStateMachine machine = replica(COMMANDS)) {
            return machine.query(db -> values(db, queries));
        }
    }

    private SqliteStateMachine replica(SqliteCommands commands) throws IOException {
        SqliteImport.of(source, commands).writeBackup("shop", backup);
        try (InputStream in = Files.newInputStream(backup)) {
            SqliteStateMachine machine = new SqliteStateMachine(directory.resolve("replica.db"), commands);
            assertThat(ExportedSnapshot.read(in).cluster()).isEqualTo("shop");
            List<FileManifest.Entry> files = FileManifest.read(in).entries();
            in.skipNBytes(files.get(0).length()); // the library's
            machine.open((key, value) -> {});
            machine.restore(new SnapshotFiles(files.subList(1, files.size()), in, SnapshotFiles.Linker.NONE));
            return machine;
        }
    }

    private static List<String> values(Connection db, String... queries) throws SQLException {
        List<String> values = new ArrayList<>();
        for (String query : queries) {
            try (Statement statement = db.createStatement();
                    ResultSet rows = statement.executeQuery(query)) {
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    private void create(String... statements) throws SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + source)) {
            execute(db, statements);
        }
    }

    private static void execute(Connection db, String... statements) throws SQLException {
        for (String sql : statements) {
            try (Statement statement = db.createStatement()) {
                statement.execute(sql);
            }
        }
    }
}
