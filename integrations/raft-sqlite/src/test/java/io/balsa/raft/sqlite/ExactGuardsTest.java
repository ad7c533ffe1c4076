package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.call.Call;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.Function;

/** The guards that library level 5 corrects, and level 4 keeps. */
final class ExactGuardsTest {

    private static final Script STEPS = new Script("", "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a)");
    private static final String CHAIN = "INSERT INTO t (a) SELECT last_insert_rowid() FROM json_each('[1, 2, 3]')";

    private static final Script OVERLOADING = new Script("", "CREATE TABLE t AS SELECT random() AS a") {
        @Override
        public void configure(Connection db) throws SQLException {
            define(db, "random", 1);
            define(db, "datetime", 2);
            define(db, "randomblob", -1);
        }
    };

    @TempDir
    private Path directory;

    @BeforeEach
    void enterLevel() {
        Call.ofCommand(5).enter();
    }

    @AfterEach
    void leaveLevel() {
        Call.leave(Call.NONE);
    }

    @Test
    void anInsertStoresWhatSqliteWould() throws SQLException {
        STEPS.assertRunsAsSqliteDoes(
                file(), CHAIN + "\nINSERT INTO t VALUES (" + Long.MAX_VALUE + ", 0), (-1, 0)\nSELECT * FROM t");
    }

    @Test
    void aScriptKeepsNoCursorOpenAfterAnInsert() {
        Script script = Script.running("", db -> {
            Script.update(db, "INSERT INTO t VALUES (1, 2); PRAGMA case_sensitive_like = ON");
            return Script.rows(db, "SELECT 'a' LIKE 'A'");
        });
        try (SqliteStateMachine machine = script.strict(file())) {
            assertThat(run(machine, "")).isEqualTo("0");
        }
    }

    @Test
    void eachCommandOfARepeatedBatchKeepsTheRowsOfItsLevel() {
        try (SqliteStateMachine machine = STEPS.strict(file())) {
            Call.ofCommand(4).enter();
            run(machine, CHAIN);
            Call.ofCommand(5).enter();
            run(machine, CHAIN);
            assertThat(query(machine, "SELECT a FROM t")).isEqualTo("0,0,0,0,4,5");

            run(machine, "UPDATE sqlite_sequence SET seq = " + Long.MAX_VALUE);
            assertThat(run(machine, CHAIN)).contains("run out of AUTOINCREMENT ids");
            assertThat(run(machine, CHAIN)).contains("run out of AUTOINCREMENT ids");
            run(machine, "DELETE FROM sqlite_sequence\n" + CHAIN);
            machine.commit(Script.POSITION);

            assertThat(query(machine, "SELECT a FROM t")).isEqualTo("0,0,0,0,4,5,0,7,8");
        }
    }

    @Test
    void anOverloadLeavesTheBuiltInRandomReplicated() {
        try (SqliteStateMachine first = OVERLOADING.strict(file());
                SqliteStateMachine second = OVERLOADING.strict(directory.resolve("second.db"))) {
            String select = "SELECT a, random(), random(1), randomblob(1), datetime('now', 1) FROM t";

            assertThat(run(first, select)).isEqualTo(run(second, select)).endsWith(",own,own,own");
        }
    }

    @Test
    void anOverloadHidesTheClockOnlyAtLevelFour() {
        Call.ofCommand(4).enter();
        try (SqliteStateMachine machine = OVERLOADING.strict(file())) {
            assertThat(run(machine, "SELECT length(datetime('now'))")).isEqualTo("19");

            Call.ofCommand(5).enter();

            assertThat(run(machine, "SELECT length(datetime('now'))")).contains("refused: datetime('now')");
        }
    }

    private static void define(Connection db, String name, int arguments) throws SQLException {
        Function own = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                result("own");
            }
        };
        Function.create(db, name, own, arguments, Function.FLAG_DETERMINISTIC);
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
