package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.runtime.state.ApplyScope;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that do not catch their errors, from library level 5. */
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
        ApplyScope.enter(5);
    }

    @AfterEach
    void leaveLevel() {
        ApplyScope.leave();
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
            1000 | INSERT INTO t VALUES (1, 1) -- reject
            """)
    void aFailedCommandLeavesNoTraceInItsBatch(int code, String sql) {
        String note = "INSERT INTO log VALUES (last_insert_rowid() + changes())";
        try (SqliteStateMachine strict = CARELESS.strict(file());
                SqliteStateMachine upgraded = CARELESS.existing(directory.resolve("upgraded.db"))) {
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
            4 | INSERT INTO t VALUES (1, 1), (2, 1)
            5 | SELEKT 1
            5 | SELECT missing()
            5 | SELECT * FROM missing
            5 | SELECT date('now')
            """)
    void otherErrorsStopTheNode(int libraryLevel, String sql) {
        ApplyScope.enter(libraryLevel);
        try (SqliteStateMachine machine = CARELESS.strict(file())) {
            assertThatThrownBy(() -> run(machine, sql)).isInstanceOf(IllegalArgumentException.class);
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
        }
    }

    private static void assertFails(SqliteStateMachine machine, String sql, int code) {
        assertThatThrownBy(() -> run(machine, sql))
                .isInstanceOfSatisfying(
                        CommandFailedException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
