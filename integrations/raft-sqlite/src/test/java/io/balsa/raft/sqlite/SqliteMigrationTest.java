package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static io.balsa.raft.sqlite.Script.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqliteMigrationTest {

    private static final String SCHEMA = """
            CREATE TABLE customers (id INTEGER PRIMARY KEY, name);
            CREATE TABLE orders (customer REFERENCES customers ON DELETE CASCADE);
            INSERT INTO customers VALUES (1, 'ann');
            INSERT INTO orders VALUES (1);
            """;
    private static final String REBUILD = """
            CREATE TABLE next (id INTEGER PRIMARY KEY, name TEXT UNIQUE);
            INSERT INTO next SELECT * FROM customers;
            DROP TABLE customers;
            ALTER TABLE next RENAME TO customers;
            """;

    @TempDir
    private Path directory;

    @Test
    void aRebuildInTheMiddleOfABatchKeepsChildRowsRecordsAndForeignKeys() {
        SqliteMigration rebuild = db -> {
            update(db, "PRAGMA foreign_keys = OFF");
            db.setAutoCommit(false);
            update(db, REBUILD);
        };
        try (SqliteStateMachine machine = migrating(Map.of(2, rebuild)).existing(file())) {
            run(machine, "INSERT INTO orders VALUES (1)");

            machine.levelChanged(1, 2);

            assertThat(run(machine, "INSERT INTO orders VALUES (9)")).contains("FOREIGN KEY");
            assertThat(run(machine, "INSERT INTO customers VALUES (2, 'ann')")).contains("UNIQUE");
            machine.commit(new RecordChanges(false, List.of(), Map.of(2L, new byte[1])));
            assertThat(query(machine, "SELECT count(*) FROM orders")).isEqualTo("2");
        }
        assertThat(storedRecords()).containsOnlyKeys(1L, 2L);
    }

    @Test
    void eachMigrationSeesItsOwnLevel() {
        SqliteMigration appendLevel =
                db -> update(db, "UPDATE customers SET name = name || " + ApplicationLevel.current());
        try (SqliteStateMachine machine =
                migrating(Map.of(2, appendLevel, 3, appendLevel)).strict(file())) {
            int afterwards = ApplicationLevel.callAt(4, () -> {
                machine.levelChanged(1, 4);
                return ApplicationLevel.current();
            });

            assertThat(run(machine, "SELECT name FROM customers")).isEqualTo("ann23");
            assertThat(afterwards).isEqualTo(4);
        }
    }

    @Test
    void runsTheMigrationsOfThePassedLevelsInOrder() {
        Map<Integer, SqliteMigration> migrations = new TreeMap<>();
        for (int level = 2; level <= 6; level++) {
            String sql = "UPDATE customers SET name = name || " + level;
            migrations.put(level, db -> update(db, sql));
        }
        try (SqliteStateMachine machine = migrating(migrations).strict(file())) {
            machine.levelChanged(2, 5);

            assertThat(run(machine, "SELECT name FROM customers")).isEqualTo("ann345");
        }
    }

    @Test
    void aCrashBeforeTheNextCommitLeavesNoRecordsToResumeFrom() {
        try (SqliteStateMachine machine =
                migrating(Map.of(2, db -> update(db, REBUILD))).strict(file())) {
            machine.levelChanged(1, 2);
        }

        assertThat(storedRecords()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "BEGIN; PRAGMA foreign_keys = OFF, refused: PRAGMA foreign_keys",
        "BEGIN|PRAGMA foreign_keys = OFF, refused: PRAGMA foreign_keys",
        "DELETE FROM orders|UPDATE customers SET name = date('now'), refused: date('now')",
        "PRAGMA page_size = 8192, refused: PRAGMA page_size",
        "DELETE FROM orders|nonsense, syntax error"
    })
    void aFailedMigrationLeavesNoRecordsToResumeFrom(String steps, String message) {
        SqliteMigration failing = db -> {
            for (String sql : steps.split("\\|", -1)) {
                update(db, sql);
            }
        };
        try (SqliteStateMachine machine = migrating(Map.of(2, failing)).strict(file())) {
            assertThatThrownBy(() -> machine.levelChanged(1, 2)).hasMessageContaining(message);
        }

        assertThat(storedRecords()).isEmpty();
    }

    @Test
    void aVacuumShrinksTheFileAndTurnsAutoVacuumOnBesideACapture() throws Exception {
        SqliteMigration vacuum = db -> update(db, "PRAGMA auto_vacuum = FULL; VACUUM");
        try (SqliteStateMachine machine = migrating(Map.of(2, vacuum)).existing(file())) {
            run(machine, "CREATE TABLE ballast AS SELECT zeroblob(1000000)\nDROP TABLE ballast");
            machine.commit(Script.POSITION);

            try (FileCapture capture = machine.capture()) {
                machine.levelChanged(1, 2);
                machine.commit(Script.POSITION);
                assertThat(Files.size(capture.files().get(0).linkSource().orElseThrow()))
                        .isGreaterThan(1_000_000);
            }

            assertThat(query(machine, "PRAGMA auto_vacuum")).isEqualTo("1");
        }
        assertThat(Files.size(file())).isLessThan(50_000);
    }

    @Test
    void anExistingDatabaseRefusesARebuildInLevelChangedFromLibraryLevelThree() {
        Script application = new Script("PRAGMA foreign_keys = ON", SCHEMA) {
            @Override
            public void levelChanged(Connection db, int from, int to) throws SQLException {
                update(db, "PRAGMA foreign_keys = OFF;" + REBUILD);
            }
        };
        try (SqliteStateMachine machine = application.existing(file())) {
            Call.ofCommand(3).enter();
            assertThatThrownBy(() -> machine.levelChanged(1, 2)).hasMessageContaining("SqliteCommands.migrations");

            Call.ofCommand(2).enter();
            machine.levelChanged(1, 2);
            assertThat(run(machine, "SELECT count(*) FROM orders"))
                    .as("as in earlier releases")
                    .isEqualTo("0");
        } finally {
            Call.leave(Call.NONE);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, true", "4, false"})
    void changesADefaultByEditingTheSchema(int libraryLevel, boolean inMigration) {
        Script application = inMigration
                ? migrating(Map.of(2, db -> editSchema(db, "customers")))
                : editingInLevelChanged("customers");
        Call.ofCommand(libraryLevel).enter();
        try (SqliteStateMachine machine = application.strict(file())) {
            String insert = "INSERT INTO customers DEFAULT VALUES RETURNING name";
            assertThat(run(machine, insert)).isEqualTo("null");

            machine.levelChanged(1, 2);

            assertThat(run(machine, insert)).isEqualTo("anon");
            assertThat(Call.current().entryLevel()).isEqualTo(libraryLevel);
        } finally {
            Call.leave(Call.NONE);
        }
    }

    @Test
    void aMigrationThatCatchesARefusalKeepsTheResultOfTheThirdRelease() {
        SqliteMigration careful = db -> {
            try {
                editSchema(db, "customers");
            } catch (SQLException refused) {
                update(db, "UPDATE customers SET name = 'refused'");
            }
        };
        try (SqliteStateMachine machine = migrating(Map.of(2, careful)).strict(file())) {
            machine.levelChanged(1, 2);

            assertThat(run(machine, "SELECT name FROM customers")).isEqualTo("refused");
        }
    }

    @Test
    void aMigrationThatHasCommittedIsNotRepeated() {
        SqliteMigration late = db -> {
            update(db, "UPDATE customers SET name = name || '!'");
            editSchema(db, "customers");
        };
        try (SqliteStateMachine machine = migrating(Map.of(2, late)).strict(file())) {
            assertThatThrownBy(() -> machine.levelChanged(1, 2)).hasMessageContaining("refused: PRAGMA schema_version");
        }
    }

    @Test
    void anEditOfTheAdaptersTablesIsNeverCommittedWithRecords() {
        Call.ofCommand(4).enter();
        try (SqliteStateMachine machine = editingInLevelChanged("balsa_records").strict(file())) {
            assertThatThrownBy(() -> machine.levelChanged(1, 2)).hasMessageContaining("changed Balsa's tables");
        } finally {
            Call.leave(Call.NONE);
        }

        assertThat(storedRecords()).containsOnlyKeys(1L);
    }

    @Test
    void refusesAMigrationThatWouldNeverRun() {
        try (SqliteStateMachine machine = new SqliteStateMachine(file(), migrating(Map.of(1, db -> {})))) {
            assertThatThrownBy(() -> machine.open((key, value) -> {})).hasMessageContaining("level 1 would never run");
        }
    }

    /** The procedure of SQLite's page on ALTER TABLE, for the table's last column. */
    private static void editSchema(Connection db, String table) throws SQLException {
        db.setSavepoint();
        long version = Sqlite.number(db, "PRAGMA schema_version");
        update(db, "PRAGMA writable_schema = ON");
        update(db, "UPDATE sqlite_schema SET sql = replace(sql, ')', ' DEFAULT anon)') WHERE name = '" + table + "'");
        update(db, "PRAGMA schema_version = " + (version + 1) + "; PRAGMA writable_schema = OFF");
    }

    private static Script editingInLevelChanged(String table) {
        return new Script("", SCHEMA) {
            @Override
            public void levelChanged(Connection db, int from, int to) throws SQLException {
                editSchema(db, table);
            }
        };
    }

    private static Script migrating(Map<Integer, SqliteMigration> migrations) {
        return new Script("PRAGMA foreign_keys = ON", SCHEMA) {
            @Override
            public Map<Integer, SqliteMigration> migrations() {
                return migrations;
            }
        };
    }

    private Map<Long, byte[]> storedRecords() {
        Map<Long, byte[]> records = new TreeMap<>();
        try (SqliteStateMachine machine = new SqliteStateMachine(file(), migrating(Map.of()))) {
            machine.open(records::put);
        }
        return records;
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
