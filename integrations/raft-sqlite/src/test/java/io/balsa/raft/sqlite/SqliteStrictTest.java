package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.sqlite.guard.Strictness;
import io.balsa.raft.sqlite.jdbc.SqlStatement;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import io.balsa.raft.sqlite.rules.Pragmas;
import io.balsa.raft.sqlite.rules.Scope;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.sqlite.Function;

/** Strict databases below library level 4, whose results must stay those of the third release. */
final class SqliteStrictTest {

    private static final Script PLAIN = new Script("PRAGMA foreign_keys = ON", "CREATE TABLE t (a, b)");

    /** What an imported database may bring along. */
    private static final String CLOCKED = """
            CREATE TABLE t (a, at DEFAULT CURRENT_TIMESTAMP);
            CREATE TABLE u (a);
            CREATE TRIGGER stamp AFTER INSERT ON u BEGIN INSERT INTO t VALUES (1, unixepoch()); END;
            CREATE VIEW today AS SELECT date('now');
            CREATE VIEW busy AS SELECT total_changes();
            """;

    /** Each line is a statement, and the name that its refusal starts with. */
    private static final String REFUSED = """
            SELECT current_timestamp | CURRENT_TIMESTAMP
            CREATE TABLE u (at DEFAULT CURRENT_DATE) | CURRENT_DATE
            ALTER TABLE t ADD c DEFAULT (strftime('%s')) | strftime() without a time
            CREATE VIEW v AS SELECT "DateTime" /* ) */ ('NOW', '+1 day') | datetime('now')
            CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT CASE 1 WHEN 1 THEN 1 END; SELECT time(); END | time() without
            SELECT date(0, 'unixepoch', 'localtime') | date('localtime')
            SELECT unixepoch('subsec') | unixepoch('subsec')
            SELECT julianday('n' || 'ow') | julianday('now')
            SELECT timediff('2020-01-01', CAST('now' AS BLOB)) | timediff('now')
            SELECT date('now' || char(0) || 'x') | date('now')
            SELECT total_changes() | total_changes()
            SELECT sqlite_version() | sqlite_version()
            SELECT * FROM dbstat | dbstat
            SELECT * FROM pragma_page_count | pragma_page_count
            PRAGMA main.freelist_count | PRAGMA freelist_count
            PRAGMA foreign_keys = OFF | PRAGMA foreign_keys
            EXPLAIN PRAGMA case_sensitive_like(1) | PRAGMA case_sensitive_like
            PRAGMA defer_foreign_keys = ON | PRAGMA defer_foreign_keys
            PRAGMA optimize | PRAGMA optimize
            PRAGMA foreign_key = ON | PRAGMA foreign_key is unknown
            VACUUM | VACUUM
            /* done */ commit | COMMIT
            ROLLBACK | ROLLBACK
            INSERT OR ROLLBACK INTO t VALUES (1, 2) | OR ROLLBACK
            CREATE TABLE u (a UNIQUE ON CONFLICT ROLLBACK) | ON CONFLICT ROLLBACK
            CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT RAISE(ROLLBACK, 'no'); END | RAISE(ROLLBACK)
            CREATE TABLE u (a REFERENCES t DEFERRABLE INITIALLY DEFERRED) | DEFERRABLE INITIALLY DEFERRED
            CREATE TEMP TABLE u (a) | CREATE TEMP
            CREATE TABLE IF NOT EXISTS temp.u (a) | CREATE TEMP
            ATTACH ':memory:' AS other | ATTACH
            DROP TABLE [balsa_strict] | balsa_strict
            SELECT count(*) FROM balsa_records | balsa_records
            INSERT INTO t VALUES (1, 2); INSERT INTO t VALUES (3, 4) | a second statement
            """;

    private static final String ACCEPTED = """
            INSERT INTO t VALUES ('it''s; current_timestamp', 'now') -- ; date('now')
            CREATE TABLE date (time, "current_date", now, rollback, total_changes);
            CREATE TABLE time (a REFERENCES t NOT DEFERRABLE INITIALLY DEFERRED)
            INSERT INTO date (time, now) VALUES ('2024-02-29 12:00:00.5', 1)
            CREATE INDEX by_day ON date (date(time))
            CREATE TRIGGER g AFTER DELETE ON t BEGIN SELECT 1; SELECT CASE 1 WHEN 1 THEN 1 END; END;
            SELECT date(time, '+1 year', 'floor'), julianday(time), unixepoch(time, 'subsec') FROM date
            SELECT d.current_date, strftime('now', 0), strftime('%j', time), typeof(unixepoch(time)) FROM date d
            SELECT datetime(1700000000, 'auto'), time(2460000.25), date(NULL), date(''), date(x''), date('nonsense')
            SELECT timediff('2024-03-01', '2023-01-31'), unixepoch('2100-01-01'), date(replace('now', 'now', '0'))
            PRAGMA foreign_keys = ON
            PRAGMA user_version = 5
            SELECT * FROM pragma_user_version, pragma_table_info('t')
            PRAGMA integrity_check
            SAVEPOINT s
            ROLLBACK TRANSACTION TO s
            SELECT length(randomblob(0)), length(randomblob(100)), typeof(random())""";

    @TempDir
    private Path directory;

    @Test
    void refusesHazardsByNameAndKeepsTheBatch() {
        PLAIN.assertRefusesByNameAndKeepsTheBatch(file(), REFUSED);
    }

    @Test
    void aSchemaThatEarlierCommandsCreatedDoesNotStopTheNode() {
        List<String> clauses = List.of("REFERENCES t DEFERRABLE INITIALLY DEFERRED", "UNIQUE ON CONFLICT ROLLBACK");
        for (String clause : clauses) {
            try (SqliteStateMachine machine = PLAIN.existing(directory.resolve(clauses.indexOf(clause) + ".db"))) {
                run(machine, "CREATE TABLE early (a " + clause + ")");

                machine.bootstrapped(42);
                machine.commit(Script.POSITION);

                assertThat(query(machine, "SELECT name FROM sqlite_schema"))
                        .contains("early")
                        .doesNotContain("balsa_strict");
            }
        }
    }

    @Test
    void computesEverythingElseAsSqliteDoes() throws SQLException {
        PLAIN.assertRunsAsSqliteDoes(file(), ACCEPTED);
    }

    @Test
    void knowsEveryPragmaOfThisSqlite() throws SQLException {
        try (Connection plain = Sqlite.connectInMemory()) {
            assertThat(Script.rows(plain, "PRAGMA pragma_list").split(",", -1))
                    .isNotEmpty()
                    .noneMatch(name -> Pragmas.check(
                                    SqlStatement.split("PRAGMA " + name).get(0), Scope.MIGRATION)
                            .filter(hazard -> hazard.reason() == Hazard.Reason.UNKNOWN)
                            .isPresent());
        }
    }

    @Test
    void refusesJdbcTransactionsButServesMetadata() {
        Script application = new Script("", "CREATE TABLE t (a PRIMARY KEY, b REFERENCES t)") {
            @Override
            public byte[] apply(Connection db, Command command) {
                assertThatThrownBy(db::commit).hasMessageContaining("refused: COMMIT");
                assertThatThrownBy(db::rollback).hasMessageContaining("refused: ROLLBACK");
                assertThatThrownBy(() -> db.setAutoCommit(true)).hasMessageContaining("refused: COMMIT");
                assertThatThrownBy(() -> update(db, "SELECT 1; END")).hasMessageContaining("refused: END");
                assertThatThrownBy(() -> db.createStatement().addBatch("END")).hasMessageContaining("refused: END");
                try {
                    db.rollback(db.setSavepoint());
                    return (text(db.getMetaData().getColumns(null, null, "t", "%"))
                                    + text(db.getMetaData().getPrimaryKeys(null, null, "t"))
                                    + text(db.getMetaData().getIndexInfo(null, null, "t", false, false))
                                    + text(db.getMetaData().getImportedKeys(null, null, "t")))
                            .getBytes(UTF_8);
                } catch (SQLException e) {
                    throw new AssertionError(e);
                }
            }
        };

        try (SqliteStateMachine machine = application.strict(file())) {
            assertThat(run(machine, "")).contains("t,a", "sqlite_autoindex_t_1");
        }
    }

    @Test
    void refusesDefaultsTriggersAndViewsAtTheirFirstUseButNotInQueries() throws SQLException {
        new Script("", CLOCKED).existing(file()).close();
        try (Connection db = Sqlite.connect(file())) {
            Strictness.mark(db, 1);
        }

        try (SqliteStateMachine machine = new SqliteStateMachine(file(), PLAIN)) {
            machine.open((key, value) -> {});
            assertThat(query(machine, "SELECT * FROM today")).startsWith("20");
            assertThat(run(machine, "INSERT INTO t (a) VALUES (1)")).contains("refused: CURRENT_TIMESTAMP");
            assertThat(run(machine, "INSERT INTO u VALUES (1)")).contains("refused: unixepoch()");
            assertThat(run(machine, "SELECT * FROM today")).contains("refused: date('now')");
            assertThat(run(machine, "SELECT * FROM busy")).contains("refused: total_changes()");
            assertThat(run(machine, "INSERT INTO t VALUES (1, 2)\nSELECT * FROM t"))
                    .isEqualTo("1,2");
        }
    }

    @Test
    void anExistingDatabaseWarnsOnceAndGoesOn() {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream original = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try (SqliteStateMachine machine = new Script("", CLOCKED).existing(file())) {
            String sql = "INSERT INTO u VALUES (1)\nSELECT count(*), current_time NOT NULL FROM t";

            assertThat(List.of(run(machine, sql), run(machine, sql))).containsExactly("1,1", "2,1");
        } finally {
            System.setErr(original);
        }

        assertThat(log.toString(UTF_8))
                .contains("CURRENT_TIMESTAMP in table t", "in trigger stamp", "date('now') in view today")
                .containsOnlyOnce("CURRENT_TIME reads");
    }

    @ParameterizedTest
    @CsvSource({
        "PRAGMA synchronous = OFF, '', PRAGMA synchronous = OFF",
        "PRAGMA journal_mode = DELETE, '', PRAGMA journal_mode = DELETE",
        "PRAGMA locking_mode = EXCLUSIVE, '', PRAGMA locking_mode",
        "PRAGMA page_size = 8192, '', PRAGMA page_size",
        "PRAGMA encoding = \"UTF-16\", '', PRAGMA encoding",
        "ANALYZE, '', ANALYZE in configure",
        "PRAGMA optimize, '', PRAGMA optimize in configure",
        "'CREATE TEMP VIEW v AS SELECT 1; CREATE TEMP TRIGGER g INSTEAD OF INSERT ON v"
                + " BEGIN SELECT RAISE(ROLLBACK, ''no''); END', '', RAISE(ROLLBACK)",
        "'', CREATE TABLE t (at DEFAULT CURRENT_TIMESTAMP), CURRENT_TIMESTAMP",
        "'', PRAGMA foreign_keys = ON, PRAGMA foreign_keys"
    })
    @Tag("long")
    void aHazardInTheSetupStopsOnlyANewDatabaseWhichIsThenInitializedAgain(
            String settings, String schema, String name) {
        try (SqliteStateMachine machine = new Script(settings, schema).existing(file())) {
            assertThat(query(machine, "SELECT * FROM pragma_page_size, pragma_encoding"))
                    .isEqualTo("4096,UTF-8");

            assertThatThrownBy(() -> machine.bootstrapped(1)).hasMessageContaining("refused: " + name);
        }

        Map<Long, byte[]> records = new TreeMap<>();
        try (SqliteStateMachine machine = new SqliteStateMachine(file(), PLAIN)) {
            machine.open(records::put);
            assertThat(records).isEmpty();
        }
    }

    @Test
    void readsNamesInSingleQuotesAndOpensNoTemporaryDatabaseLikeTheThirdRelease() {
        try (SqliteStateMachine strict = PLAIN.strict(file());
                SqliteStateMachine existing = PLAIN.existing(directory.resolve("existing.db"))) {
            assertThat(run(strict, "SELECT seed FROM 'balsa_strict'")).isEqualTo("42");
            assertThat(run(existing, "PRAGMA temp_store = MEMORY")).isEmpty();
        }
    }

    @Test
    void honoursTheSettingsThatItCan() {
        String settings = "PRAGMA journal_mode = WAL; PRAGMA encoding = 'UTF-8'; PRAGMA trusted_schema = OFF;"
                + " PRAGMA auto_vacuum = INCREMENTAL; CREATE TEMP VIEW one AS SELECT 1";
        String schema = "CREATE TABLE t (a, id DEFAULT (randomblob(4)), day AS (date(a)))";

        try (SqliteStateMachine machine = new Script(settings, schema).strict(file())) {
            assertThat(run(machine, "INSERT INTO t (a) VALUES ('2020-01-01 10:00')"))
                    .isEmpty();
            machine.commit(Script.POSITION);

            assertThat(query(machine, "SELECT day, length(id) FROM t UNION ALL SELECT * FROM one, pragma_auto_vacuum"))
                    .isEqualTo("2020-01-01,4,1,2");
        }
    }

    @Test
    void theApplicationsOwnClockIsLeftAlone() {
        Script application = new Script("", "CREATE TABLE t (a, at DEFAULT CURRENT_TIMESTAMP)") {
            @Override
            public void configure(Connection db) throws SQLException {
                Function.create(db, "current_timestamp", new Function() {
                    @Override
                    protected void xFunc() throws SQLException {
                        result("from the command");
                    }
                });
            }
        };

        try (SqliteStateMachine machine = application.strict(file())) {
            assertThat(run(machine, "INSERT INTO t (a) VALUES (1) RETURNING at"))
                    .isEqualTo("from the command");
        }
    }

    @Test
    void randomValuesDifferBetweenCallsCommandsAndClusters() {
        try (SqliteStateMachine one = PLAIN.strict(file());
                SqliteStateMachine other = PLAIN.existing(directory.resolve("other.db"))) {
            String sql = "SELECT random(), random()";

            String values = run(one, sql) + "," + run(one, sql + " ") + "," + run(other, sql);

            assertThat(values.split(",", -1)).hasSize(6).doesNotHaveDuplicates();
        }
    }

    /** The file is a strict database with the seed 42. Never regenerate it, or the values. */
    @Test
    void aStoredStrictDatabaseKeepsItsRulesAndItsRandomValues() throws Exception {
        try (InputStream golden = getClass().getResourceAsStream("/golden/strict-1.hex")) {
            Files.write(
                    file(), HexFormat.of().parseHex(new String(golden.readAllBytes(), UTF_8).replaceAll("\\s", "")));
        }
        String marker = "SELECT sql, version, seed FROM sqlite_schema, balsa_strict WHERE name = 'balsa_strict'";

        try (SqliteStateMachine stored = new SqliteStateMachine(file(), PLAIN);
                SqliteStateMachine fresh = PLAIN.strict(directory.resolve("fresh.db"))) {
            stored.open((key, value) -> {});

            assertThat(query(fresh, marker)).isEqualTo(query(stored, marker));
            assertThat(run(stored, "SELECT current_date")).contains("refused");
            assertThat(run(stored, "SELECT random(), hex(randomblob(32))"))
                    .isEqualTo("9028665328598705032,7B781E77E010A90878F2953ED6781878F295220B18B24339D93935D508FD4F52");
        }
    }

    @Test
    void refusesTheRulesOfALaterRelease() throws SQLException {
        PLAIN.strict(file()).close();
        try (Connection db = Sqlite.connect(file())) {
            Sqlite.execute(db, "UPDATE balsa_strict SET version = 2");
        }

        try (SqliteStateMachine machine = new SqliteStateMachine(file(), PLAIN)) {
            assertThatThrownBy(() -> machine.open((key, value) -> {})).hasMessageContaining("upgrade this node");
        }
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
