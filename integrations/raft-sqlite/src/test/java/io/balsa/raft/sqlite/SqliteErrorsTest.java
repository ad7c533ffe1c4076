package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An error that every replica gets fails the statement, and an error of one node leaves {@code apply}. The commands catch all. */
@ExtendWith(ProgramChecksLevel.class)
@ParameterizedClass
@ValueSource(ints = {4, 5})
final class SqliteErrorsTest {

    private static final int PAGE_BYTES = 4096;
    private static final String ORDERS = "CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT, item UNIQUE)";
    private static final Script SHOP =
            new Script("", "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a); " + ORDERS);

    @TempDir
    private Path directory;

    @Parameter
    private int level;

    @BeforeEach
    void enterLevel() {
        Call.ofCommand(level).enter();
    }

    /** Each {@code |} starts a statement, and {@code MAX} is the largest id. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO orders VALUES (MAX, 1)|INSERT INTO orders (item) VALUES (2)",
                "INSERT INTO orders VALUES ('MAX', 1)|DELETE FROM orders|INSERT OR IGNORE INTO orders DEFAULT VALUES",
                "INSERT INTO orders VALUES (1, 1)|UPDATE orders SET id = MAX|REPLACE INTO orders DEFAULT VALUES",
                "INSERT INTO sqlite_sequence VALUES ('orders', MAX)|INSERT INTO orders DEFAULT VALUES",
                "INSERT INTO orders VALUES (MAX - 1, 1), (NULL, 2), (NULL, 3)",
                "INSERT OR IGNORE INTO orders VALUES (1, 1), (MAX, 1), (NULL, 2)",
                "CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO orders VALUES (new.a, NULL); END"
                        + "|INSERT INTO t VALUES (1, MAX)|INSERT INTO t VALUES (2, NULL)",
                "ALTER TABLE orders RENAME TO 'it''s'|INSERT INTO 'it''s' VALUES (MAX, 1)|INSERT INTO 'it''s' DEFAULT VALUES",
                "INSERT INTO orders VALUES (MAX, 1)|CREATE TEMP TABLE orders (a)|INSERT INTO main.orders DEFAULT VALUES",
                "DROP TABLE orders|" + ORDERS + "|INSERT INTO orders VALUES (MAX, 1)|INSERT INTO orders DEFAULT VALUES",
                "INSERT INTO orders VALUES (MAX, 1)|SAVEPOINT s|DROP TABLE orders|SELECT 1|ROLLBACK TO s"
                        + "|INSERT INTO orders DEFAULT VALUES"
            })
    @Tag("long")
    void runningOutOfIdsFailsTheStatementAndKeepsTheBatch(String statements) {
        try (SqliteStateMachine machine = SHOP.strict(file())) {
            run(machine, "PRAGMA user_version = 7");

            String result =
                    run(machine, statements.replace("MAX", "" + Long.MAX_VALUE).replace('|', '\n'));

            machine.commit(Script.POSITION);
            assertThat(result).containsOnlyOnce("SQLITE_").endsWith("has run out of AUTOINCREMENT ids)");
            assertThat(query(machine, "PRAGMA user_version")).isEqualTo("7");
        }
    }

    @Test
    void anUpgradedTableGivesItsLastIdAndThenTakesExplicitOnes() {
        try (SqliteStateMachine machine = SHOP.existing(file())) {
            Call.ofCommand(3).enter();
            run(machine, "INSERT INTO orders VALUES (" + (Long.MAX_VALUE - 1) + ", 1)");
            Call.ofCommand(level).enter();

            String insert = "INSERT INTO orders DEFAULT VALUES RETURNING id";
            assertThat(run(machine, insert)).isEqualTo("" + Long.MAX_VALUE);
            assertThat(run(machine, insert)).contains("run out of AUTOINCREMENT ids");
            assertThat(run(machine, "INSERT INTO orders VALUES (5, 5) RETURNING id"))
                    .isEqualTo("5");
        }
    }

    @Test
    void aRejectedRowDoesNotBecomeTheLastInsertedOne() {
        String schema = "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, parent REFERENCES t)";
        try (SqliteStateMachine machine = new Script("PRAGMA foreign_keys = ON", schema).strict(file())) {
            String result = run(
                    machine,
                    "INSERT INTO t VALUES (5, NULL)\nINSERT INTO t VALUES (6, 9)\nSELECT last_insert_rowid(), changes()");

            assertThat(result).contains("FOREIGN KEY").endsWith(" 5,0");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void errorsThatOnlyLookLocalFailTheStatement(int libraryLevel) throws IOException {
        Call.ofCommand(libraryLevel < 4 ? libraryLevel : level).enter();
        Path text = Files.writeString(directory.resolve("text"), "not a database ".repeat(100));
        try (SqliteStateMachine machine = SHOP.existing(file())) {
            run(
                    machine,
                    "CREATE VIRTUAL TABLE f USING fts5 (a, content = t)\nINSERT INTO f (rowid, a) VALUES (1, 'x')");

            assertThat(run(machine, "SELECT a FROM f WHERE f MATCH 'x'")).contains("SQLITE_CORRUPT_VTAB");
            assertThat(run(machine, "ATTACH '" + directory.resolve("no/file") + "' AS other"))
                    .contains("SQLITE_CANTOPEN");
            assertThat(run(machine, "ATTACH '" + text + "' AS other")).contains("SQLITE_NOTADB");
            assertThat(run(machine, "SELECT zeroblob(1 << 40)")).contains("SQLITE_TOOBIG");
            machine.commit(Script.POSITION);
        }
    }

    /** The scan returns rows before it reaches the zeroed page. */
    @ParameterizedTest
    @CsvSource({
        "2, SELECT length(a) FROM t",
        "4, SELECT length(a) FROM t",
        "4, UPDATE t SET a = 0 WHERE id = 3",
        "4, INSERT INTO t DEFAULT VALUES"
    })
    void corruptionLeavesApplyAlthoughTheCommandCaughtIt(int libraryLevel, String sql) throws IOException {
        Call.ofCommand(libraryLevel < 4 ? libraryLevel : level).enter();
        try (SqliteStateMachine machine = SHOP.existing(file())) {
            run(machine, "INSERT INTO t (a) VALUES (zeroblob(3000)), (zeroblob(3000)), (zeroblob(3000))");
            machine.commit(Script.POSITION);
        }
        try (RandomAccessFile pages = new RandomAccessFile(file().toFile(), "rw")) {
            pages.seek(pages.length() - PAGE_BYTES);
            pages.write(new byte[PAGE_BYTES]);
        }

        try (SqliteStateMachine machine = new SqliteStateMachine(file(), SHOP)) {
            machine.open((key, value) -> {});

            assertThatThrownBy(() -> run(machine, sql)).rootCause().hasMessageContaining("[SQLITE_CORRUPT]");
        }
    }

    @Test
    void aFullDatabaseLeavesApplyAlthoughTheCommandCaughtIt() {
        Script fillsDisk = new Script("", ORDERS) {
            @Override
            public byte[] apply(Connection db, Command command) {
                try {
                    ((GuardedConnection) db).executeUnguarded("PRAGMA max_page_count = 20");
                } catch (SQLException e) {
                    throw new AssertionError(e);
                }
                return super.apply(db, command);
            }
        };

        try (SqliteStateMachine machine = fillsDisk.strict(file())) {
            assertThatThrownBy(() -> run(machine, "INSERT INTO orders VALUES (1, 1), (2, zeroblob(1000000))"))
                    .rootCause()
                    .hasMessageContaining("SQLITE_FULL");
        }
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
