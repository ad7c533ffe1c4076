package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.adapter.UndoOffer;
import io.balsa.raft.internal.shared.call.Call;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that do not catch their errors. */
final class FailedCommandTest {

    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER PRIMARY KEY, a UNIQUE);
            CREATE TABLE log (a);
            CREATE TABLE typed (a INT) STRICT;
            CREATE TABLE old (a NOT NULL ON CONFLICT ROLLBACK);
            CREATE TRIGGER veto BEFORE INSERT ON old WHEN new.a = 0 BEGIN SELECT RAISE(ROLLBACK, 'no'); END;
            CREATE TABLE spent (id INTEGER PRIMARY KEY AUTOINCREMENT);
            INSERT INTO spent VALUES (9223372036854775807); DELETE FROM spent;
            """;

    /** Wraps errors as jOOQ and JdbcTemplate do. */
    private static final Script CARELESS = new Script("PRAGMA foreign_keys = ON", SCHEMA) {
        @Override
        public byte[] apply(Connection db, Command command) {
            String sql = new String(command.data(), UTF_8);
            try {
                update(db, sql);
            } catch (SQLException e) {
                throw new IllegalArgumentException("wrapped", e);
            }
            if (sql.endsWith("-- reject")) {
                throw new CommandFailedException(1000, "rejected", null);
            }
            return new byte[0];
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            19 | INSERT INTO t VALUES (1, 1), (2, 1)
            19 | INSERT OR FAIL INTO t VALUES (1, 1), (2, 1)
            19 | INSERT OR ROLLBACK INTO t VALUES (1, 1), (2, 1)
            19 | INSERT INTO old VALUES (NULL)
            19 | INSERT INTO old VALUES (0)
            19 | INSERT INTO typed VALUES ('text')
            19 | INSERT INTO spent DEFAULT VALUES
            19 | CREATE TABLE child (a REFERENCES t DEFERRABLE INITIALLY DEFERRED); INSERT INTO child VALUES (9)
            19 | INSERT INTO t VALUES (9223372036854775807, 1), (NULL, 2)
            19 | SAVEPOINT s; DROP TABLE log; INSERT INTO t VALUES (1, 1), (2, 1)
            19 | CREATE VIRTUAL TABLE f USING fts5 (a); INSERT INTO f (rowid, a) VALUES (1, 'x'), (1, 'y')
            19 | PRAGMA case_sensitive_like = ON; INSERT INTO t VALUES (1, 1), (2, 1)
            20 | INSERT INTO t VALUES (1, 1), ('text', 2)
            18 | PRAGMA query_only = ON; SELECT zeroblob(1 << 40)
            1 | INSERT INTO t VALUES (1, 1), (2, json('{'))
            1000 | INSERT INTO t VALUES (1, 1) -- reject
            """)
    @Tag("long")
    void aFailedCommandLeavesNoTraceInItsBatch(int code, String sql) {
        aFailedCommandLeavesNoTraceAt(5, code, sql);
        aFailedCommandLeavesNoTraceAt(4, code, sql);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            19 | INSERT INTO t VALUES (1, 1), (2, 1)
            19 | INSERT OR FAIL INTO t VALUES (1, 1), (2, 1)
            19 | INSERT INTO typed VALUES ('text')
            19 | SAVEPOINT s; DROP TABLE log; INSERT INTO t VALUES (1, 1), (2, 1)
            19 | CREATE VIRTUAL TABLE f USING fts5 (a); INSERT INTO f (rowid, a) VALUES (1, 'x'), (1, 'y')
            20 | INSERT INTO t VALUES (1, 1), ('text', 2)
            1 | INSERT INTO t VALUES (1, 1), (2, json('{'))
            1000 | INSERT INTO t VALUES (1, 1) -- reject
            """)
    void aFailedCommandLeavesNoTraceBelowLevel4(int code, String sql) {
        aFailedCommandLeavesNoTraceAt(1, code, sql);
        aFailedCommandLeavesNoTraceAt(3, code, sql);
    }

    private void aFailedCommandLeavesNoTraceAt(int libraryLevel, int code, String sql) {
        Call.ofCommand(Math.max(4, libraryLevel)).enter(); // a lower level would refuse to make this schema strict
        String note = "INSERT INTO log VALUES (last_insert_rowid() + changes())";
        try (SqliteStateMachine strict = CARELESS.strict(directory.resolve(libraryLevel + "-strict.db"));
                SqliteStateMachine upgraded = CARELESS.existing(directory.resolve(libraryLevel + "-upgraded.db"))) {
            Call.ofCommand(libraryLevel).enter();
            for (SqliteStateMachine machine : List.of(strict, upgraded)) {
                run(machine, note);
                machine.commit(Script.POSITION);

                for (int i = 0; i < 2; i++) { // only the second has a savepoint
                    run(machine, note);
                    assertFails(machine, "INSERT INTO log VALUES ('undone'); " + sql, code);
                }
                run(machine, note);
                machine.commit(Script.POSITION);

                assertThat(query(machine, "SELECT a FROM log UNION ALL SELECT a FROM t"))
                        .isEqualTo("0,0,0,0");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4 | SELECT missing()
            5 | SELEKT 1
            5 | SELECT missing()
            5 | SELECT * FROM missing
            5 | SELECT missing
            4 | SELECT 1; SELECT missing
            5 | SELECT date()
            5 | SELECT * FROM "malformed JSON"
            5 | SELECT json_object('odd')
            """)
    @Tag("long")
    void otherErrorsStopTheNode(int libraryLevel, String sql) {
        Call.ofCommand(libraryLevel).enter();
        try (SqliteStateMachine machine = CARELESS.strict(file())) {
            assertThatThrownBy(() -> run(machine, sql)).isInstanceOf(IllegalArgumentException.class);
            assertThat(UndoOffer.take(7)).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "abs(-9223372036854775807 - 1)",
                "sum(value) FROM json_each('[9223372036854775807, 1]')",
                "'a' LIKE printf('%.*c', 60000, 'a')",
                "'a' LIKE 'a' ESCAPE 'ab'",
                "unistr('\\x')",
                "percentile(1, 101)",
                "percentile(1, value) FROM json_each('[1, 2]')",
                "randomblob(99999999999)",
                "* FROM five('a-b')",
                "* FROM five WHERE five MATCH 'x:y'",
                "* FROM five('a') WHERE rank MATCH 'nope('",
                "median('text')",
                "median(9e999)",
                "json_extract('{\"a\": ', '$.a')",
                "* FROM json_each('[')",
                "json(printf('%.*c%.*c', 2000, '[', 2000, ']'))",
                "json_extract('{}', 'a) (\n')",
                "json_array(x'ff')",
                "json_object(1, 1)",
                "json_valid('1', 99)",
                "ntile(0) OVER ()",
                "nth_value(1, 0) OVER ()",
                "sum(1) OVER (ROWS -1 PRECEDING)",
                "date('now')",
                "1; INSERT INTO dated VALUES ('now')",
                "* FROM five('a AND')",
                "* FROM five('\"a')",
                "* FROM five('*a')",
                "* FROM five('NEAR(a b, c)')",
                "* FROM four WHERE four MATCH 'a AND'",
                "leftstr('a', 1), padl('a', -1)"
            })
    void aBadValueFailsOnlyItsCommand(String selected) {
        try (SqliteStateMachine strict = CARELESS.strict(file());
                SqliteStateMachine upgraded = CARELESS.existing(directory.resolve("upgraded.db"))) {
            // Only a strict database refuses to read the clock.
            for (SqliteStateMachine machine :
                    selected.startsWith("date") ? List.of(strict) : List.of(strict, upgraded)) {
                run(
                        machine,
                        "CREATE VIRTUAL TABLE five USING fts5 (a); CREATE VIRTUAL TABLE four USING fts4 (a);"
                                + " CREATE TABLE dated (a CHECK (date(a) NOT NULL))");

                assertFails(machine, "INSERT INTO log VALUES (1); SELECT " + selected, 1);

                machine.commit(Script.POSITION);
                assertThat(query(machine, "SELECT a FROM log")).isEmpty();
            }
        }
    }

    /** Each bit of {@code commits} ends the batch after one command, so replicas that batch differently are compared. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 5})
    void aCaughtErrorKeepsItsPartialWritesWhereverBatchesEnd(int libraryLevel) {
        Call.ofCommand(libraryLevel).enter();
        String duplicate = "; INSERT INTO t VALUES (1, 1), (2, 1)";
        try (SqliteStateMachine machine = CARELESS.existing(file())) {
            for (int commits = 0; commits < 32; commits++) {
                List<Runnable> commands = List.of(
                        () -> runAndCatch(machine, "INSERT INTO log VALUES ('json'); SELECT json('{')"),
                        () -> assertFails(machine, "INSERT INTO log VALUES ('undone')" + duplicate, 19),
                        () -> runAndCatch(machine, "INSERT INTO log VALUES ('key')" + duplicate),
                        () -> assertFails(machine, "INSERT INTO log VALUES ('undone'); SELECT json('{')", 1),
                        () -> assertFails(machine, "INSERT INTO old VALUES (NULL)", 19),
                        () -> run(machine, "INSERT INTO log VALUES ('last')"));
                machine.clear();
                machine.commit(Script.POSITION);
                for (int i = 0; i < commands.size(); i++) {
                    commands.get(i).run();
                    if ((commits >> i & 1) != 0 || i == commands.size() - 1) {
                        machine.commit(Script.POSITION);
                    }
                }

                assertThat(query(machine, "SELECT a FROM log"))
                        .as("commits %s", commits)
                        .isEqualTo(libraryLevel == 5 ? "json,last" : "json,key,last");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5})
    void aWrapperMayQueryBeforeItPassesTheExceptionOn(int libraryLevel) {
        Call.ofCommand(libraryLevel).enter();
        try (SqliteStateMachine machine = CARELESS.existing(file())) {
            run(machine, "INSERT INTO log VALUES (1)");
            runAndCatch(machine, "INSERT INTO log VALUES (2); SELECT json('{')");
            assertThat(query(machine, "SELECT a FROM log")).isEqualTo("1,2");

            assertThat(UndoOffer.take(7).orElseThrow().undo().get().code()).isEqualTo(1);

            machine.commit(Script.POSITION);
            assertThat(query(machine, "SELECT a FROM log")).isEqualTo("1");
        }
    }

    @Test
    void aRollbackOfTheBatchFailsTheCommandThatCaughtIt() {
        try (SqliteStateMachine machine = new Script("", SCHEMA).existing(file())) {
            run(machine, "INSERT INTO log VALUES (1)");

            assertFails(machine, "INSERT INTO old VALUES (NULL)\nINSERT INTO log VALUES (2)", 19);
            machine.commit(Script.POSITION);

            assertThat(query(machine, "SELECT a FROM log")).isEqualTo("1");
        }
    }

    @Test
    void aBatchThatSqliteRolledBackGetsItsRecordsAndStrictnessAgain() {
        try (SqliteStateMachine machine = CARELESS.existing(file())) {
            machine.bootstrapped(42);
            assertFails(machine, "INSERT INTO spent DEFAULT VALUES", 19);
            run(machine, "PRAGMA case_sensitive_like = ON"); // the new connection stages the records

            assertFails(machine, "INSERT INTO spent DEFAULT VALUES", 19);
            machine.commit(new RecordChanges(false, List.of(), Map.of()));

            assertThat(query(machine, "SELECT seed, key FROM balsa_strict, balsa_records"))
                    .isEqualTo("42,1");
        }
    }

    @Test
    void aCommandThatFailsOnlyWhenRepeatedStopsTheNode() {
        List<Command> calls = new ArrayList<>();
        Script fickle = new Script("", "") {
            @Override
            public byte[] apply(Connection db, Command command) {
                calls.add(command);
                if (calls.size() > 2) {
                    throw new CommandFailedException(1000, "rejected", null);
                }
                return new byte[0];
            }
        };
        try (SqliteStateMachine machine = fickle.strict(file())) {
            run(machine, "");
            machine.commit(Script.POSITION);
            run(machine, "");

            assertThatThrownBy(() -> run(machine, "")).isExactlyInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> machine.commit(Script.POSITION)).hasMessageContaining("could not be repeated");
        }
    }

    /** Treats the exception as the node does. */
    private static void assertFails(SqliteStateMachine machine, String sql, int code) {
        Throwable thrown = catchThrowable(() -> run(machine, sql));
        Throwable failure = UndoOffer.take(7)
                .filter(offer -> offer.thrown().equals(thrown))
                .<Throwable>map(offer -> offer.undo().get())
                .orElse(thrown);
        assertThat(failure)
                .isInstanceOfSatisfying(
                        CommandFailedException.class,
                        failed -> assertThat(failed.code()).isEqualTo(code));
    }

    private static void runAndCatch(SqliteStateMachine machine, String sql) {
        assertThatThrownBy(() -> run(machine, sql)).isInstanceOf(RuntimeException.class);
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
