package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.call.Call;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A command cannot see how its replica's file is laid out. */
@ExtendWith(ProgramChecksLevel.class)
final class FileLayoutTest {

    private static final Script PLAIN = new Script("", """
            CREATE TABLE t (a, b);
            CREATE TABLE copy (type TEXT, name TEXT, tbl_name TEXT, rootpage INT, sql TEXT);
            CREATE VIEW objects AS SELECT * FROM sqlite_master""");

    private static final RecordChanges LARGE = new RecordChanges(false, List.of(), Map.of(1L, new byte[50_000]));

    @TempDir
    private Path directory;

    @Test
    @Tag("long")
    void replicasWithDifferentPagesReadTheSameRows() {
        try (SqliteStateMachine first = PLAIN.strict(file());
                SqliteStateMachine second = PLAIN.strict(directory.resolve("second.db"))) {
            second.commit(LARGE);
            for (SqliteStateMachine machine : List.of(first, second)) {
                run(machine, "CREATE TABLE u (id INTEGER PRIMARY KEY AUTOINCREMENT, a UNIQUE)\nANALYZE");
                machine.commit(Script.POSITION);
            }
            assertThat(query(first, "SELECT * FROM objects")).isNotEqualTo(query(second, "SELECT * FROM objects"));

            assertThat("""
                    EXPLAIN SELECT * FROM u, json_each(a)
                    ; explain /* QUERY PLAN */ INSERT INTO u (a) VALUES (1)
                    EXPLAIN DROP TABLE u
                    EXPLAIN PRAGMA integrity_check
                    EXPLAIN QUERY PLAN SELECT * FROM u, json_each(a), balsa_records WHERE a = 1
                    SELECT * FROM objects
                    SELECT * FROM main.'sqlite_schema' WHERE rootpage > 0 ORDER BY rowid
                    SELECT rootpage AS page, name FROM sqlite_master ORDER BY name LIMIT 20
                    SELECT (SELECT rootpage FROM sqlite_master WHERE name = 'u')
                    SELECT * FROM sqlite_master a JOIN sqlite_master b USING (tbl_name)
                    SELECT * FROM (SELECT * FROM sqlite_master UNION SELECT * FROM sqlite_temp_master)""".lines())
                    .allSatisfy(sql -> assertThat(run(first, sql))
                            .doesNotContain("refused", "SQLITE_ERROR")
                            .isEqualTo(run(second, sql)));
        }
    }

    @Test
    void refusesAStatementThatStoresOrComputesWithARootPage() {
        PLAIN.assertRefusesByNameAndKeepsTheBatch(file(), """
                SELECT max(rootpage) FROM sqlite_master
                SELECT rootpage + 0 FROM sqlite_temp_master
                SELECT * FROM objects WHERE rootpage > 5
                SELECT name FROM objects WHERE "rootpage" BETWEEN 1 AND 6
                WITH renamed (a, b, c, d, e) AS (SELECT * FROM sqlite_master) SELECT max(d) FROM renamed
                SELECT name FROM sqlite_master ORDER BY rootpage
                SELECT * FROM sqlite_master ORDER BY rootpage DESC LIMIT 1
                INSERT INTO t SELECT name, rootpage FROM objects
                INSERT INTO copy SELECT * FROM sqlite_master
                CREATE TABLE u AS SELECT * FROM sqlite_master
                """.replace("\n", " | sqlite_schema.rootpage\n"));
    }

    @Test
    void seesRootPagesInViewsAndTriggers() {
        try (SqliteStateMachine machine = PLAIN.strict(file())) {
            run(machine, "CREATE VIEW v AS SELECT sum(rootpage) FROM objects");
            run(machine, "CREATE TRIGGER g AFTER DELETE ON t BEGIN INSERT INTO copy SELECT * FROM objects; END");

            assertThat(List.of(run(machine, "SELECT * FROM v"), run(machine, "DELETE FROM t")))
                    .allMatch(result -> result.startsWith("refused: sqlite_schema.rootpage"));
        }
    }

    @Test
    void runsWhatDoesNotDependOnTheLayoutAsSqliteDoes() throws SQLException {
        PLAIN.assertRunsAsSqliteDoes(file(), """
                EXPLAIN /**/ QUERY PLAN SELECT * FROM t ORDER BY a
                SELECT * FROM sqlite_master WHERE rootpage = 0
                SELECT name FROM sqlite_master WHERE rootpage = '0'
                CREATE VIEW sites AS SELECT name AS rootPageId FROM sqlite_master WHERE rootpage > 0
                INSERT INTO t SELECT name, 1 FROM (SELECT * FROM objects UNION SELECT * FROM objects) WHERE name = 't'
                SELECT 0 < rootpage, ifnull(rootpage, 0) > 0 FROM objects WHERE rootpage AND name = 't'
                SELECT count(*) > 0 FROM objects a JOIN objects b USING (name) WHERE a.rootpage > 0 AND b.rootpage > 0
                SELECT sql FROM (SELECT * FROM sqlite_master UNION SELECT * FROM sqlite_temp_master) WHERE name = 't'
                INSERT INTO copy (name, rootpage) SELECT name, 7 FROM objects WHERE name = 't' AND rootpage <> 0
                SELECT * FROM copy
                SELECT name FROM objects WHERE rootpage IN (0) OR rootpage IS NULL OR rootpage < ?
                CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT name FROM objects WHERE rootpage > 0; END
                INSERT INTO t VALUES (1, 2)
                CREATE VIRTUAL TABLE words USING fts5 (a)
                CREATE INDEX i ON t (a)
                CREATE TEMP TABLE saved AS SELECT * FROM sqlite_master
                CREATE TABLE names AS SELECT name FROM objects
                ALTER TABLE copy RENAME rootpage TO page
                DROP TABLE copy""");
    }

    @Test
    void jdbcReadsTheMetadataAndAMaskedRootPage() {
        Script application = Script.running("", db -> {
            try (Statement select = db.createStatement()) {
                select.execute("SELECT * FROM sqlite_master WHERE name = 't'");
                assertThat(Script.text(db.getMetaData().getColumns(null, null, "t", "b")))
                        .contains(",t,b,");
                assertThat(Script.text(db.getMetaData().getImportedKeys(null, null, "t")))
                        .isEmpty();
                ResultSet rows = select.getResultSet();
                rows.next();
                return List.of(rows.getString("name"), rows.getLong("ROOTPAGE"), rows.getObject(4), rows.wasNull());
            }
        });

        try (SqliteStateMachine machine = application.strict(file())) {
            assertThat(run(machine, "")).isEqualTo("[t, 1, 1, false]");
        }
    }

    @Test
    void anIncrementalVacuumDoesNotShowWhetherPagesWereFree() {
        Script application = Script.running("PRAGMA auto_vacuum = INCREMENTAL", db -> {
            try (PreparedStatement vacuum = db.prepareStatement("PRAGMA incremental_vacuum(2)")) {
                return vacuum.executeUpdate();
            }
        });
        try (SqliteStateMachine machine = application.strict(file())) {
            String withoutFreePages = run(machine, "");
            machine.commit(LARGE);
            machine.commit(Script.POSITION);

            assertThat(run(machine, "")).isEqualTo(withoutFreePages).isEqualTo("0");
        }
    }

    @Test
    void aDatabaseThatIsNotStrictOrBelowLevel4ShowsItsRootPages() {
        String select = "SELECT rootpage, rootpage + 0 FROM sqlite_master";
        try (SqliteStateMachine machine = PLAIN.existing(file())) {
            String actual = query(machine, select);
            assertThat(run(machine, select)).isEqualTo(actual);
        }
        Call.ofCommand(3).enter();
        try (SqliteStateMachine machine = PLAIN.strict(file())) {
            String actual = query(machine, select);
            assertThat(run(machine, select)).isEqualTo(actual);
        }
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
