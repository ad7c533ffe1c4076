package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.shared.adapter.UnpausedTrial;
import io.balsa.raft.internal.shared.call.Call;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LevelTrialTest {

    private static final String SCHEMA =
            "CREATE TABLE t (a, b); CREATE INDEX i ON t (a); INSERT INTO t VALUES (1, 2), (1, 3)";
    private static final String EDIT = "PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = ";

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
    @ValueSource(
            strings = {
                "UPDATE t SET b = 0; CREATE UNIQUE INDEX u ON t (a)",
                EDIT + "'CREATE INDEX i ON t (b)' WHERE name = 'i'",
                EDIT + "'CREATE nonsense' WHERE name = 't'"
            })
    void aBadMigrationFailsOnlyTheTrial(String sql) {
        try (SqliteStateMachine machine = migrating(db -> Script.update(db, sql))) {
            Runnable trial = machine.levelTrial(1, 2).orElseThrow();

            assertThatThrownBy(trial::run)
                    .isExactlyInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("[SQLITE_CO");

            assertThat(run(machine, "SELECT b FROM t")).isEqualTo("2,3");
            assertThat(directory.resolve("test.db-balsa/copies")).isEmptyDirectory();
            machine.clear();
            assertThat(directory.resolve("test.db-balsa/corrupt")).doesNotExist();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAFullTrialCallsLevelChangedAndHoldsCommands(boolean full) {
        List<String> calls = new ArrayList<>();
        Script script = new Script("", SCHEMA) {
            @Override
            public Map<Integer, SqliteMigration> migrations() {
                return Map.of(2, db -> calls.add("migration"));
            }

            @Override
            public void levelChanged(Connection db, int from, int to) {
                calls.add("levelChanged");
            }

            @Override
            public boolean wantsFullTrial() {
                return full;
            }
        };
        try (SqliteStateMachine machine = script.strict(file())) {
            Runnable trial = machine.levelTrial(1, 2).orElseThrow();
            trial.run();

            assertThat(calls).isEqualTo(full ? List.of("migration", "levelChanged") : List.of("migration"));
            assertThat(trial instanceof UnpausedTrial).isEqualTo(!full);
            assertThat(machine.levelTrial(2, 3).isPresent()).isEqualTo(full);
        }
    }

    @Test
    void aLevelWithoutCodeNeedsNoTrial() {
        try (SqliteStateMachine machine = migrating(db -> {})) {
            assertThat(machine.levelTrial(2, 3)).isEmpty();
        }
    }

    @Test
    void theTrialSeesWhatTheRealRunSees() {
        List<String> seen = new ArrayList<>();
        try (SqliteStateMachine machine =
                migrating(db -> seen.add(Script.rows(db, "DELETE FROM t RETURNING rowid, random()")))) {
            machine.levelTrial(1, 2).orElseThrow().run();
            machine.levelChanged(1, 2);

            assertThat(seen.get(0)).isNotEmpty().isEqualTo(seen.get(1));
        }
    }

    @Test
    void queriesGoOnUntilAnEndlessTrialIsInterrupted() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        try (SqliteStateMachine machine = migrating(db -> {
            started.complete(true);
            Script.rows(db, "WITH RECURSIVE n AS (SELECT 1 UNION ALL SELECT 1 FROM n) SELECT count(*) FROM n");
        })) {
            FutureTask<Boolean> trial =
                    new FutureTask<>(machine.levelTrial(1, 2).orElseThrow(), true);
            Thread thread = new Thread(trial);
            thread.start();
            started.join();

            String rows = query(machine, "SELECT b FROM t");
            thread.interrupt();

            assertThat(rows).isEqualTo("2,3");
            assertThatThrownBy(trial::get).hasMessageContaining("SQLITE_INTERRUPT");
            assertThat(directory.resolve("test.db-balsa/copies")).isEmptyDirectory();
        }
    }

    @Test
    void commandsRunDuringTheTrialButNotDuringItsJavaCode() throws Exception {
        long createdNanos = System.nanoTime();
        AtomicInteger counted = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        try (SqliteStateMachine machine = migrating(db -> {
            long yieldedNanos = createdNanos;
            for (int last = counted.get() + 200; counted.get() < last; ) {
                int before = counted.get();
                IntStream.range(0, 10_000).forEach(i -> Thread.onSpinWait());
                int overlapping = counted.get() - before;
                boolean overdue = System.nanoTime() - yieldedNanos >= 500_000_000; // on a busy machine
                overlaps.addAndGet(overdue ? 0 : overlapping);
                yieldedNanos = System.nanoTime();
                Script.rows(
                        db,
                        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500) SELECT max(i) FROM n");
            }
        })) {
            FutureTask<Boolean> trial =
                    new FutureTask<>(machine.levelTrial(1, 2).orElseThrow(), true);
            new Thread(trial).start();

            while (!trial.isDone()) {
                machine.query(db -> counted.incrementAndGet());
            }

            assertThat(trial.get()).isTrue();
            assertThat(overlaps).hasValue(0);
        }
    }

    @Test
    void aTrialThatIsStuckInJavaCodeStopsNoCommand() throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (SqliteStateMachine machine = migrating(db -> {
            started.complete(true);
            released.join();
        })) {
            FutureTask<Boolean> trial =
                    new FutureTask<>(machine.levelTrial(1, 2).orElseThrow(), true);
            new Thread(trial).start();
            started.join();

            assertThat(run(machine, "SELECT b FROM t")).isEqualTo("2,3");

            released.complete(true);
            assertThat(trial.get()).isTrue();
        }
    }

    private SqliteStateMachine migrating(SqliteMigration migration) {
        return new Script("", SCHEMA) {
            @Override
            public Map<Integer, SqliteMigration> migrations() {
                return Map.of(2, migration);
            }
        }.strict(file());
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
