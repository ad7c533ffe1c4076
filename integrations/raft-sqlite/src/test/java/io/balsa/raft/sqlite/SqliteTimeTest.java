package io.balsa.raft.sqlite;

import static io.balsa.raft.TimedStateMachine.NO_DEADLINE;
import static io.balsa.raft.sqlite.Script.POSITION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.testkit.conformance.DatabaseConformance;
import io.balsa.raft.testkit.conformance.DatabaseUnderTest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log time in the adapter alone; {@code SqliteLeasesTest} in verification/databases runs it in a cluster. */
final class SqliteTimeTest implements DatabaseUnderTest<SqliteStateMachine> {

    private static final String NO_TIME = "balsa_time() has a value only in apply and advance";

    private static class Leases extends Script implements TimedSqliteCommands {

        String deadline = "SELECT min(expires) FROM leases";

        Leases() {
            super("", """
                    CREATE TABLE leases (name, expires, granted DEFAULT (balsa_time()));
                    CREATE INDEX expiry ON leases (expires);
                    CREATE TABLE ended (name, at);
                    CREATE TRIGGER audit AFTER DELETE ON leases
                    BEGIN INSERT INTO ended VALUES (old.name, balsa_time()); END""");
        }

        @Override
        public long nextDeadline(Connection db) throws SQLException {
            String earliest = rows(db, deadline);
            return earliest.equals("null") ? NO_DEADLINE : Long.parseLong(earliest);
        }

        @Override
        public void advance(Connection db, long now) throws SQLException {
            update(db, "DELETE FROM leases WHERE expires <= balsa_time()");
        }
    }

    private final Leases leases = new Leases();

    @TempDir
    private Path directory;

    @Override
    public SqliteStateMachine create(Path home) {
        return new SqliteStateMachine(home.resolve("leases.db"), leases);
    }

    @Override
    public byte[] command(int index) {
        return ("INSERT INTO leases (name, expires) SELECT count(*), balsa_time() + " + index + " FROM leases")
                .getBytes(UTF_8);
    }

    @Override
    public String state(SqliteStateMachine machine) {
        return Script.query(machine, "SELECT * FROM leases") + ";" + Script.query(machine, "SELECT * FROM ended");
    }

    @Test
    @Tag("long")
    void conforms() {
        DatabaseConformance.assertConforms(this, directory);
    }

    @Test
    void statementsDefaultsAndTriggersReadTheTime() {
        try (SqliteStateMachine machine = leases.strict(file())) {
            grant(machine, 100, "a", 50);
            grant(machine, 120, "b", 50);

            machine.advance(150);
            machine.commit(POSITION);

            assertThat(Script.query(machine, "SELECT * FROM leases")).isEqualTo("b,170,120");
            assertThat(Script.query(machine, "SELECT * FROM ended")).isEqualTo("a,150");
        }
    }

    @Test
    void theDeadlineSeesTheOpenTransaction() {
        try (SqliteStateMachine machine = leases.strict(file())) {
            assertThat(machine.nextDeadline()).isEqualTo(NO_DEADLINE);

            grant(machine, 100, "a", 50);
            assertThat(machine.nextDeadline()).isEqualTo(150);
            machine.commit(POSITION);
            assertThat(machine.nextDeadline()).isEqualTo(150);
            machine.advance(150);
            assertThat(machine.nextDeadline()).isEqualTo(NO_DEADLINE);
        }
    }

    @Test
    void anAdvanceThatWasNotCommittedIsLostWithItsTransaction() {
        try (SqliteStateMachine machine = leases.strict(file())) {
            grant(machine, 100, "a", 50);
            machine.commit(POSITION);
            machine.advance(150);
        }

        try (SqliteStateMachine machine = new SqliteStateMachine(file(), leases)) {
            machine.open((key, value) -> {});

            assertThat(machine.nextDeadline()).isEqualTo(150);
            assertThat(Script.query(machine, "SELECT * FROM ended")).isEmpty();
        }
    }

    @Test
    void twoEntriesWithOneTimeDrawDifferentRandomValuesThatAReplayRepeats() {
        List<String> drawn = new ArrayList<>();
        Leases drawing = new Leases() {
            @Override
            public void advance(Connection db, long now) throws SQLException {
                drawn.add(rows(db, "SELECT random()"));
            }
        };
        try (SqliteStateMachine machine = drawing.strict(file())) {
            for (long index : List.of(8L, 9L, 8L)) {
                Call.ofCommand(3).atTimeEntry(index).enter();
                machine.advance(100);
            }
        } finally {
            Call.leave(Call.NONE);
        }

        assertThat(drawn.get(0)).isNotEqualTo(drawn.get(1)).isEqualTo(drawn.get(2));
    }

    @Test
    void aComparisonWithTheTimeUsesAnIndex() {
        try (SqliteStateMachine machine = leases.strict(file())) {
            String plan = run(machine, 1, "EXPLAIN QUERY PLAN SELECT name FROM leases WHERE expires <= balsa_time()");

            assertThat(plan).contains("USING INDEX expiry");
        }
    }

    @Test
    void anIndexCannotDependOnTheTime() {
        try (SqliteStateMachine machine = leases.strict(file())) {
            String result = run(machine, 1, "CREATE INDEX live ON leases (name) WHERE expires > balsa_time()");

            assertThat(result).contains("non-deterministic functions prohibited");
        }
    }

    @Test
    void onlyAnEntrySuppliesTheTime() {
        Leases migrating = new Leases() {
            @Override
            public void levelChanged(Connection db, int from, int to) throws SQLException {
                rows(db, "SELECT balsa_time()");
            }

            @Override
            public Map<Integer, SqliteMigration> migrations() {
                return Map.of(3, db -> rows(db, "SELECT balsa_time()"));
            }
        };
        migrating.deadline = "SELECT balsa_time()";
        try (SqliteStateMachine machine = migrating.strict(file())) {
            grant(machine, 100, "a", 50);
            machine.commit(POSITION);

            assertThatIllegalStateException()
                    .isThrownBy(() -> Script.query(machine, "SELECT balsa_time()"))
                    .withMessageContaining(NO_TIME);
            assertThatIllegalStateException().isThrownBy(machine::nextDeadline).withMessageContaining(NO_TIME);
            assertThatIllegalStateException()
                    .isThrownBy(() -> machine.levelChanged(1, 2))
                    .withMessageContaining(NO_TIME);
            assertThatIllegalStateException()
                    .isThrownBy(() -> machine.levelChanged(2, 3))
                    .withMessageContaining(NO_TIME);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM leases RETURNING expires",
                "WITH old AS (SELECT 1) DELETE FROM leases RETURNING expires",
                "WITH new AS (SELECT 'b', 1, 1) REPLACE INTO leases SELECT * FROM new",
                "PRAGMA user_version = 2",
                "PRAGMA incremental_vacuum",
                "BEGIN"
            })
    void theDeadlineCannotWriteEvenIfTheDatabaseIsNotStrict(String sql) {
        try (SqliteStateMachine machine = leases.existing(file())) {
            grant(machine, 100, "a", 50);
            machine.commit(POSITION);
            leases.deadline = sql;

            assertThatIllegalStateException()
                    .isThrownBy(machine::nextDeadline)
                    .withMessageContaining("nextDeadline may only read");
            assertThat(Script.query(machine, "SELECT name FROM leases")).isEqualTo("a");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRAGMA user_version", "WITH n AS (SELECT replace('1', '1', '0')) SELECT * FROM n"})
    void theDeadlineMayUseAnyRead(String sql) {
        leases.deadline = sql;
        try (SqliteStateMachine machine = leases.strict(file())) {
            assertThat(machine.nextDeadline()).isZero();
        }
    }

    @Test
    void aStrictDatabaseWithoutTimeNamesTheRemedy() {
        try (SqliteStateMachine machine = new Script("", "").strict(file())) {
            assertThat(machine.usesTime()).isFalse();
            assertThat(run(machine, 0, "SELECT balsa_time()"))
                    .isEqualTo("refused: balsa_time() needs log time, which is not enabled;"
                            + " implement TimedSqliteCommands");
        }
    }

    @Test
    void anUpgradedDatabaseWithoutTimeFailsAsEarlierReleasesDo() {
        try (SqliteStateMachine machine = new Script("", "").existing(file())) {
            assertThat(run(machine, 0, "SELECT balsa_time()")).contains("no such function: balsa_time");
        }
    }

    private static void grant(SqliteStateMachine machine, long time, String name, long millis) {
        String insert = "INSERT INTO leases (name, expires) VALUES ('" + name + "', balsa_time() + " + millis + ")";
        assertThat(run(machine, time, insert)).isEmpty();
    }

    private static String run(SqliteStateMachine machine, long time, String sql) {
        return new String(machine.apply(new Command(7, 1, time, ByteBuffer.wrap(sql.getBytes(UTF_8)))), UTF_8);
    }

    private Path file() {
        return directory.resolve("leases.db");
    }
}
