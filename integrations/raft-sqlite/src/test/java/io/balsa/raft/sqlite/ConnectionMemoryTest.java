package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RecordChanges;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From library level 4, nothing that a connection remembers of one command reaches the next. Each {@code |} starts a statement. */
@ExtendWith(ProgramChecksLevel.class)
@Tag("long")
final class ConnectionMemoryTest {

    private static final String SENSITIVE = "PRAGMA case_sensitive_like = ON|";
    private static final String TABLES = "CREATE TABLE t (a); CREATE TABLE u (a);";
    private static final String LIKE_INDEX = "CREATE INDEX i ON t (a) WHERE a LIKE 'a%'";
    private static final Script INDEXED = new Script("PRAGMA foreign_keys = ON", TABLES + LIKE_INDEX);

    @TempDir
    private Path directory;

    @Test
    void laterCommandsGetTheBuiltInLikeBack() {
        assertThat(results(
                        new Script("", TABLES),
                        SENSITIVE + "SELECT 'a' LIKE 'A'",
                        LIKE_INDEX,
                        SENSITIVE + "INSERT INTO u VALUES (1)",
                        "ALTER TABLE u ADD b|INSERT INTO t VALUES ('A')|SELECT * FROM u, t WHERE t.a LIKE 'a%'"))
                .containsExactly("0", "", "", "1,null,A");
    }

    @Test
    void caseSensitiveLikeCannotCorruptAnIndex() {
        List<String> results = results(
                INDEXED,
                SENSITIVE + "INSERT INTO t VALUES ('A')",
                SENSITIVE + "ALTER TABLE u ADD b",
                "SAVEPOINT s|DROP INDEX i|" + SENSITIVE + "ROLLBACK TO s",
                "CREATE TABLE v (a)|" + SENSITIVE + "SAVEPOINT s",
                SENSITIVE + "PRAGMA case_sensitive_like = OFF|INSERT INTO t VALUES ('A')",
                "UPDATE t SET a = 'b' RETURNING a|PRAGMA integrity_check");

        assertThat(results.get(0)).startsWith("refused: a write to t could corrupt");
        assertThat(results.subList(1, 4)).allMatch(result -> result.startsWith("refused: a schema change"));
        assertThat(results.subList(4, 6)).containsExactly("", "b ok");
    }

    @Test
    void aSetupThatCorruptsAnIndexStopsANewDatabase() {
        String schema = TABLES + LIKE_INDEX + "; PRAGMA case_sensitive_like = ON; INSERT INTO t VALUES ('A')";
        try (SqliteStateMachine machine = new Script("", schema).existing(directory.resolve("db"))) {
            assertThatThrownBy(() -> machine.bootstrapped(1)).hasMessageContaining("refused: a write to t");
        }
    }

    @Test
    void aCommandThatIsUndoneRunsAgainWithTheBuiltInLike() {
        String child = "CREATE TABLE c (id INTEGER PRIMARY KEY, p REFERENCES c DEFERRABLE INITIALLY DEFERRED)|";

        List<String> results = results(
                INDEXED,
                "INSERT INTO u VALUES (1)",
                child + "INSERT INTO c VALUES (1, 2)|" + SENSITIVE + "SELECT 1",
                "SELECT a, 'a' LIKE 'A' FROM u");

        assertThat(results.get(1)).contains("FOREIGN KEY constraint failed");
        assertThat(results.get(2)).isEqualTo("1,1");
    }

    @Test
    void aBatchThatIsLostAfterReconnectingLeavesNoRecordsToResumeFrom() {
        Path file = directory.resolve("db");
        try (SqliteStateMachine machine = INDEXED.strict(file)) {
            run(machine, "INSERT INTO u VALUES (1)\nPRAGMA case_sensitive_like = ON");
            run(machine, "INSERT INTO u VALUES (2)");
        }

        List<Long> records = new ArrayList<>();
        try (SqliteStateMachine machine = new SqliteStateMachine(file, INDEXED)) {
            machine.open((key, value) -> records.add(key));
        }
        assertThat(records).isEmpty();
    }

    @Test
    void aDatabaseThatIsNotStrictKeepsTheSettingAndItsSchema() {
        try (SqliteStateMachine machine = INDEXED.existing(directory.resolve("db"))) {
            run(machine, "PRAGMA case_sensitive_like = ON");

            assertThat(run(machine, "INSERT INTO u VALUES (1)\nSELECT 'a' LIKE 'A'"))
                    .isEqualTo("0");
        }
    }

    @Test
    void statisticsLeaveOutTheAdaptersRecords() {
        List<String> results = results(
                new Script("", TABLES),
                "INSERT INTO t VALUES (1)|INSERT INTO u VALUES (1)",
                "ANALYZE|SELECT changes()|SELECT tbl, stat FROM sqlite_stat1 ORDER BY 1|SELECT max(rowid) FROM sqlite_stat1",
                "DROP TABLE sqlite_stat1",
                "SELECT * FROM sqlite_stat1");

        assertThat(results.get(1)).isEqualTo("0 balsa_strict,1,t,1,u,1 3");
        assertThat(results.get(3)).contains("no such table");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM sqlite_stat1|DELETE FROM sqlite_stat4", "SAVEPOINT s|ANALYZE|ROLLBACK TO s"})
    void thePlannerForgetsStatisticsThatAreGone(String removal) {
        Script application = new Script("", """
                CREATE TABLE t (a, b); CREATE INDEX by_a ON t (a); CREATE INDEX by_b ON t (b);
                WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)
                INSERT INTO t SELECT i, 200 - i FROM n""");
        String first = "SELECT a FROM t WHERE a > 190 AND b > 2 LIMIT 1";
        String analyze = removal.contains("ANALYZE") ? "ANALYZE sqlite_schema" : "ANALYZE";

        List<String> results = results(application, first, analyze, removal, first);

        assertThat(results.get(3)).isEqualTo(results.get(0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SAVEPOINT s|INSERT INTO f (f, rank) VALUES ('rank', 'bm25(10.0)')|SELECT rank FROM f ('a')|ROLLBACK TO s",
                "INSERT INTO f (f, rank) VALUES ('rank', 'bm25(10.0)'), ('unknown', 1)"
            })
    void aFullTextTableForgetsAnOptionThatWasRolledBack(String undone) {
        Script application = new Script("", "CREATE VIRTUAL TABLE f USING fts5 (b); INSERT INTO f VALUES ('a b')");
        String rank = "SELECT rank FROM f ('a')";

        List<String> results = results(application, rank, undone, rank);

        assertThat(results.get(2)).isEqualTo(results.get(0));
    }

    @Test
    void aPageLimitIsIgnored() {
        String insert = "INSERT INTO t VALUES (zeroblob(500000))|SELECT count(*) FROM t";
        Script application = new Script("PRAGMA max_page_count = 30", TABLES);

        assertThat(results(application, insert, "PRAGMA max_page_count = 1|" + insert))
                .containsExactly("1", "4294967294  2");

        try (SqliteStateMachine restarted = new SqliteStateMachine(directory.resolve("RESTARTS"), application)) {
            restarted.open((key, value) -> {});
            restarted.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[50_000])));
            assertThat(query(restarted, "SELECT length(value) FROM balsa_records WHERE key = 1"))
                    .isEqualTo("50000");
        }
    }

    @Test
    void foreignKeysMayBeDeferredUntilTheCommandEnds() {
        Script application = new Script(
                "PRAGMA foreign_keys = ON", "CREATE TABLE p (id INTEGER PRIMARY KEY); CREATE TABLE c (p REFERENCES p)");
        String defer = "PRAGMA defer_foreign_keys = ON|";

        List<String> results = results(
                application,
                defer + "INSERT INTO c VALUES (1)|INSERT INTO p VALUES (1)|PRAGMA defer_foreign_keys = OFF",
                defer + "INSERT INTO c VALUES (2)|INSERT INTO p VALUES (2)",
                "INSERT INTO c VALUES (3)|INSERT INTO p VALUES (3)",
                defer + "INSERT INTO c VALUES (4)",
                "SELECT * FROM c");

        assertThat(results.subList(0, 2)).containsExactly("", "");
        assertThat(results.subList(2, 4)).allMatch(result -> result.contains("FOREIGN KEY constraint failed"));
        assertThat(results.get(4)).isEqualTo("1,2");
    }

    @Test
    void theCountersOfTemporaryTablesEndWithTheCommand() {
        String table = " TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT)";
        String insert = "INSERT INTO t DEFAULT VALUES RETURNING id";

        List<String> results = results(
                new Script("", "CREATE" + table + "; INSERT INTO t VALUES (7)"),
                "CREATE TEMP" + table + "|" + insert + "|INSERT INTO t VALUES (9223372036854775807)|" + insert,
                insert + "|SELECT * FROM sqlite_sequence");

        assertThat(results.get(0)).startsWith("1 ").contains("has run out of AUTOINCREMENT ids");
        assertThat(results.get(1)).isEqualTo("8 t,8");
    }

    /** The results on which three replicas agree: one with a single batch, one that commits each command, and one that restarts. */
    private List<String> results(Script application, String... commands) {
        List<String> batched = replica(application, Pace.ONE_BATCH, commands);
        assertThat(replica(application, Pace.COMMITS, commands)).isEqualTo(batched);
        assertThat(replica(application, Pace.RESTARTS, commands)).isEqualTo(batched);
        return batched;
    }

    private List<String> replica(Script application, Pace pace, String... commands) {
        List<String> results = new ArrayList<>();
        try (SqliteStateMachine machine = application.strict(directory.resolve(pace.name()))) {
            for (String command : commands) {
                results.add(run(machine, command.replace('|', '\n')));
                if (pace != Pace.ONE_BATCH) {
                    machine.commit(new RecordChanges(false, List.of(), Map.of(1L + results.size(), new byte[1])));
                }
                if (pace == Pace.RESTARTS) {
                    restart(machine);
                }
            }
            machine.commit(new RecordChanges(false, List.of(), Map.of()));
            assertThat(query(machine, "SELECT min(key) FROM balsa_records")).isEqualTo("1");
        }
        return results;
    }

    private static void restart(SqliteStateMachine machine) {
        machine.close();
        machine.open((key, value) -> {});
    }

    private enum Pace {
        ONE_BATCH,
        COMMITS,
        RESTARTS
    }
}
