package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deferred foreign keys and random row ids. In a command, each {@code |} starts a statement and {@code MAX} is the largest id. */
@ExtendWith(ProgramChecksLevel.class)
final class LateChecksTest {

    private static final String KEYS = "PRAGMA foreign_keys = ON";
    private static final String SCHEMA = "CREATE TABLE parent (id INTEGER PRIMARY KEY); CREATE TABLE log (a);"
            + " CREATE TABLE child (parent REFERENCES parent DEFERRABLE INITIALLY DEFERRED)";
    private static final String IMMEDIATE = SCHEMA.replace("DEFERRABLE INITIALLY DEFERRED", "");
    private static final String CONTENTS =
            "SELECT 'p' || id FROM parent UNION ALL SELECT 'c' || parent FROM child UNION ALL SELECT a FROM log ORDER BY 1";
    private static final String VIOLATED = "(FOREIGN KEY constraint failed)";
    private static final String RANDOM = "would pick the next at random";
    private static final Script FAMILY = new Script(KEYS, SCHEMA);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO child VALUES (2)",
                "INSERT INTO log VALUES (1)|DELETE FROM parent|INSERT INTO log VALUES (2)",
                "SAVEPOINT s|UPDATE child SET parent = 2 RETURNING parent|RELEASE s",
                "DROP TABLE parent",
                "INSERT INTO child VALUES (2)|PRAGMA count_changes = ON|PRAGMA query_only = ON",
                "CREATE TEMP TABLE work (a)|INSERT INTO child VALUES (2)",
                "CREATE TABLE u (a REFERENCES parent DEFERRABLE INITIALLY DEFERRED)|INSERT INTO u VALUES (2)"
            })
    void aCommandThatLeavesAViolationFailsWithoutEffect(String command) {
        try (SqliteStateMachine machine = FAMILY.strict(file())) {
            assertThat(run(machine, "INSERT INTO child VALUES (1)|INSERT INTO parent VALUES (1)"))
                    .isEmpty();

            assertThat(run(machine, command)).contains(VIOLATED);

            assertThat(run(machine, "INSERT INTO parent VALUES (2)")).isEmpty();
            assertThat(committed(machine)).isEqualTo("c1,p1,p2");
        }
    }

    @Test
    void resultsEqualThoseOfOneTransactionPerCommand() throws SQLException {
        List<String> forms = List.of(
                "INSERT OR IGNORE INTO parent VALUES (%d)",
                "INSERT INTO child VALUES (%d)",
                "DELETE FROM parent WHERE id = %d",
                "DELETE FROM child WHERE parent = %d");
        Random random = new Random(1);
        try (SqliteStateMachine machine = FAMILY.strict(file());
                Connection plain = Sqlite.connectInMemory()) {
            Script.update(plain, KEYS + ";" + SCHEMA);
            for (int i = 0; i < 300; i++) {
                List<String> statements = new ArrayList<>();
                random.ints(3, 0, forms.size())
                        .forEach(form -> statements.add(forms.get(form).formatted(random.nextInt(3))));

                assertThat(run(machine, String.join("|", statements)).isEmpty())
                        .isEqualTo(commits(plain, String.join(";", statements)));
                if (random.nextInt(8) == 0) {
                    assertThat(committed(machine)).isEqualTo(Script.rows(plain, CONTENTS));
                }
            }
        }
    }

    @Test
    void deferringKeysEndsWithTheCommandInADatabaseThatIsNotStrict() {
        try (SqliteStateMachine machine = new Script(KEYS, IMMEDIATE).existing(file())) {
            String deferred = "PRAGMA defer_foreign_keys = ON|INSERT INTO child VALUES (1)";

            assertThat(run(machine, deferred)).contains(VIOLATED);
            assertThat(run(machine, deferred + "|INSERT INTO parent VALUES (1)"))
                    .isEmpty();
            assertThat(run(machine, "PRAGMA defer_foreign_keys")).isEqualTo("0");
            assertThat(committed(machine)).isEqualTo("c1,p1");
        }
    }

    @Test
    void theHandlerOfTheErrorMayWrite() {
        SqliteStateMachine.Query<String> body = db -> {
            try {
                Script.update(db, "INSERT INTO parent VALUES (1); INSERT INTO child VALUES (2)");
                return "done";
            } catch (SQLException e) {
                Script.update(db, "INSERT INTO log VALUES ('error " + e.getErrorCode() + "')");
                return "rejected";
            }
        };
        try (SqliteStateMachine machine = running(body).strict(file())) {
            assertThat(run(machine, "")).isEqualTo("rejected");
            assertThat(committed(machine)).isEqualTo("error 19");
        }
    }

    @Test
    void anErrorThatIsNotCaughtLeavesApply() {
        try (SqliteStateMachine machine =
                running(db -> Script.rows(db, "INSERT INTO child VALUES (2)")).strict(file())) {
            assertThatThrownBy(() -> run(machine, "")).hasMessageContaining(VIOLATED);
        }
    }

    @Test
    void levelThreeChecksNothing() {
        Call.ofCommand(3).enter();
        try (SqliteStateMachine machine = FAMILY.existing(file())) {
            assertThat(run(machine, "INSERT INTO child VALUES (1)")).isEmpty();
            assertThat(run(machine, "INSERT INTO parent VALUES (1), (MAX), (NULL)"))
                    .isEmpty();
        }
    }

    /** The command after {@code >} draws an id. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO parent VALUES (MAX)>INSERT INTO log VALUES (1)|INSERT INTO parent VALUES (NULL) RETURNING id",
                "SELECT 1>INSERT INTO parent VALUES (MAX), (NULL)|DELETE FROM parent WHERE id = MAX",
                "INSERT INTO parent VALUES (MAX - 1)>INSERT INTO parent VALUES (NULL), (NULL)",
                "INSERT INTO log VALUES (1)|UPDATE log SET rowid = MAX>INSERT INTO log VALUES (2)",
                "INSERT INTO parent VALUES (MAX)>ALTER TABLE parent RENAME TO p|INSERT INTO p DEFAULT VALUES",
                "CREATE TABLE u (rowid)|INSERT INTO u (oid) VALUES (MAX)>INSERT INTO u VALUES (1)",
                "CREATE TABLE u (id INTEGER PRIMARY KEY)|INSERT INTO u VALUES (MAX)"
                        + ">INSERT INTO parent SELECT * FROM u|INSERT INTO parent DEFAULT VALUES",
                "CREATE TRIGGER g AFTER INSERT ON log BEGIN INSERT INTO parent VALUES (new.a); END"
                        + ">INSERT INTO log VALUES (MAX), (NULL)",
                "CREATE VIRTUAL TABLE f USING fts5 (a)|INSERT INTO f (rowid) VALUES (MAX)>INSERT INTO f VALUES ('x')",
                "SELECT 1>CREATE TEMP TABLE w (a)|INSERT INTO w (rowid) VALUES (MAX), (NULL)|INSERT INTO log SELECT rowid FROM w"
            })
    @Tag("long")
    void aCommandThatDrawsARandomIdFailsWithoutEffect(String commands) {
        String drawing = commands.substring(commands.indexOf('>') + 1);
        String before;
        String result;
        try (SqliteStateMachine machine = FAMILY.strict(file())) {
            assertThat(run(machine, commands.substring(0, commands.indexOf('>'))))
                    .doesNotContain("SQL");
            before = committed(machine);

            result = run(machine, drawing);

            assertThat(result).contains(RANDOM);
            assertThat(committed(machine)).isEqualTo(before);
        }
        try (SqliteStateMachine restarted = new SqliteStateMachine(file(), FAMILY)) {
            restarted.open((key, value) -> {});
            assertThat(run(restarted, drawing)).isEqualTo(result);
        }
    }

    /** Nothing in the database suggests a failure, so the command has no savepoint. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO parent VALUES (MAX), (NULL)",
                "SAVEPOINT s|CREATE TABLE u (a REFERENCES parent DEFERRABLE INITIALLY DEFERRED)|INSERT INTO u VALUES (2)"
            })
    void theFirstFailureKeepsTheEarlierCommandsOfItsBatch(String command) {
        try (SqliteStateMachine machine = new Script(KEYS, IMMEDIATE).strict(file())) {
            run(machine, "INSERT INTO log VALUES ('a')");
            committed(machine);
            run(machine, "INSERT INTO log VALUES ('b')");
            String drawn = run(machine, "INSERT INTO log VALUES (concat('c', random())) RETURNING a");

            assertThat(run(machine, "DELETE FROM log|" + command)).contains("SQLITE_CONSTRAINT");

            run(machine, "INSERT INTO log VALUES ('d')");
            assertThat(committed(machine)).isEqualTo("a,b," + drawn + ",d");
        }
    }

    static List<Object> idsNearTheLargest() {
        return List.of(Long.MAX_VALUE, " " + Long.MAX_VALUE, Math.nextDown(0x1p63), "9.223372036854775e18");
    }

    @ParameterizedTest
    @MethodSource("idsNearTheLargest")
    void aBatchCannotDrawARandomId(Object id) {
        SqliteStateMachine.Query<String> body = db -> {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO parent VALUES (?)")) {
                for (int row = 0; row < 1100; row++) {
                    insert.setObject(1, row == 0 ? id : null);
                    insert.addBatch();
                }
                return insert.executeBatch().length + " rows";
            } catch (SQLException e) {
                return e.toString();
            }
        };
        try (SqliteStateMachine machine = running(body).strict(file())) {
            assertThat(run(machine, "")).contains(RANDOM);
            assertThat(committed(machine)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("idsNearTheLargest")
    void singleInsertsOfParametersCannotDrawARandomId(Object id) {
        SqliteStateMachine.Query<String> body = db -> {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO parent VALUES (?)")) {
                for (int row = 0; row < 1100; row++) {
                    insert.setObject(1, row == 0 ? id : null);
                    insert.executeUpdate();
                }
                return "done";
            } catch (SQLException e) {
                return e.toString();
            }
        };
        try (SqliteStateMachine machine = running(body).strict(file())) {
            assertThat(run(machine, "")).contains(RANDOM);
            assertThat(committed(machine)).isEmpty();
        }
    }

    @Test
    void idsAreWatchedAgainAfterAnOrdinaryBatch() {
        SqliteStateMachine.Query<String> body = db -> {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO parent VALUES (?)")) {
                insert.setInt(1, 1);
                insert.addBatch();
                insert.executeBatch();
                return Script.rows(db, "INSERT INTO parent VALUES (" + Long.MAX_VALUE + "), (NULL)");
            } catch (SQLException e) {
                return e.toString();
            }
        };
        try (SqliteStateMachine machine = running(body).strict(file())) {
            assertThat(run(machine, "")).contains(RANDOM);
        }
    }

    @Test
    void aTableWithTheLargestIdTakesExplicitIdsAndDrawsAgainWithoutIt() {
        try (SqliteStateMachine machine = FAMILY.existing(file())) {
            for (String command : List.of(
                    "INSERT INTO parent VALUES (1 << 40), (MAX), (-1), (1 << 41)",
                    "INSERT INTO parent VALUES (7), (1 << 42)|INSERT INTO log VALUES ('x')",
                    "INSERT INTO parent VALUES (abs(random() / 4))|DELETE FROM parent WHERE id > 1 << 40"
                            + "|INSERT INTO parent DEFAULT VALUES")) {
                assertThat(run(machine, command)).as(command).isEmpty();
            }

            assertThat(committed(machine)).isEqualTo("p-1,p1099511627776,p1099511627777,p7,x");
        }
    }

    /** The update hook does not report a {@code DELETE} of all rows. */
    @Test
    void aTableThatOnceHeldTheLargestIdFailsNoCommand() {
        try (SqliteStateMachine machine = FAMILY.strict(file())) {
            run(machine, "INSERT INTO log (rowid) VALUES (MAX)");
            run(machine, "DELETE FROM log");

            assertThat(run(machine, "INSERT INTO log (rowid) VALUES (1 << 40)|INSERT INTO parent VALUES (MAX)"))
                    .isEmpty();
        }
    }

    @Test
    void aMigrationMayCopyLargeIdsButNotDrawOne() {
        Script migrating = new Script(KEYS, SCHEMA) {
            @Override
            public Map<Integer, SqliteMigration> migrations() {
                return Map.of(
                        2, db -> update(db, "INSERT INTO log (rowid, a) SELECT id, 'x' FROM parent ORDER BY id DESC"),
                        3, db -> update(db, "INSERT INTO log VALUES ('y')"));
            }
        };
        try (SqliteStateMachine machine = migrating.strict(file())) {
            run(machine, "INSERT INTO parent VALUES (1 << 40), (MAX)");

            machine.levelChanged(1, 2);

            assertThat(committed(machine)).endsWith("x,x");
            assertThatThrownBy(() -> machine.levelChanged(2, 3)).hasMessageContaining(RANDOM);
        }
    }

    @Test
    void theFirstFailureInAnAutoincrementDatabaseKeepsItsGuard() {
        String schema = IMMEDIATE + "; CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT)";
        try (SqliteStateMachine machine = new Script(KEYS, schema).strict(file())) {
            run(machine, "CREATE TABLE later (id INTEGER PRIMARY KEY AUTOINCREMENT)");
            committed(machine);

            assertThat(run(machine, "INSERT INTO parent VALUES (MAX), (NULL)")).contains(RANDOM);

            assertThat(run(machine, "INSERT INTO later VALUES (MAX), (NULL)")).contains("run out of AUTOINCREMENT ids");
        }
    }

    private static boolean commits(Connection plain, String script) throws SQLException {
        try {
            Script.update(plain, "BEGIN;" + script + "; COMMIT");
            return true;
        } catch (SQLException e) {
            Script.update(plain, "ROLLBACK");
            return false;
        }
    }

    private static Script running(SqliteStateMachine.Query<String> body) {
        return new Script(KEYS, SCHEMA) {
            @Override
            public byte[] apply(Connection db, Command command) {
                try {
                    return body.run(db).getBytes(UTF_8);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }

    private static String run(SqliteStateMachine machine, String command) {
        return Script.run(machine, command.replace("MAX", "" + Long.MAX_VALUE).replace('|', '\n'));
    }

    private static String committed(SqliteStateMachine machine) {
        machine.commit(Script.POSITION);
        return query(machine, CONTENTS);
    }

    private Path file() {
        return directory.resolve("test.db");
    }
}
