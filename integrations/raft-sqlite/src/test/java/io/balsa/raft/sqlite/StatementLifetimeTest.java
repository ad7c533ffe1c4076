package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.sqlite.jdbc.GuardedConnection;
import io.balsa.raft.sqlite.jdbc.OwnStatement;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Function;
import org.sqlite.SQLiteConfig;

/** What a statement leaves behind for the next query, and what it keeps for its own next use. */
final class StatementLifetimeTest {

    private static final String SELECT = "SELECT a FROM t ORDER BY rowid";

    @TempDir
    private Path directory;

    @AutoClose
    private SqliteStateMachine machine;

    @BeforeEach
    void open() {
        machine = new Script("", "CREATE TABLE t (a); INSERT INTO t VALUES (1), (2)").strict(directory.resolve("db"));
    }

    @Test
    void aSelectSeesAFunctionThatWasAddedSinceItsTextLastRan() {
        String upper = "SELECT upper('müller')";
        assertThat(query(machine, upper)).isEqualTo("MüLLER");

        String name = machine.query(db -> {
            Function.create(db, "upper", new Function() {
                @Override
                protected void xFunc() throws SQLException {
                    result(value_text(0).toUpperCase(Locale.ROOT));
                }
            });
            return Script.rows(db, upper);
        });

        assertThat(name).isEqualTo("MÜLLER");
    }

    @Test
    void aSelectSeesASchemaThatHasChangedSinceItsTextLastRan() {
        commit("CREATE VIEW v AS SELECT 1");
        List.of("SELECT * FROM t", "SELECT * FROM v").forEach(sql -> query(machine, sql));

        commit("ALTER TABLE t ADD b\nDROP VIEW v\nCREATE VIEW v AS SELECT 2");

        assertThat(query(machine, "SELECT * FROM v")).isEqualTo("2");
        assertThat(query(machine, "SELECT * FROM t")).isEqualTo("1,null,2,null");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsThatWereNeverRequestedDoNotPinTheNextQuery(boolean skipsThem) {
        machine.query(db -> {
            PreparedStatement prepared = db.prepareStatement(SELECT);
            Statement plain = db.createStatement();
            prepared.execute();
            plain.execute(SELECT);
            return skipsThem && (prepared.getMoreResults() || plain.getMoreResults());
        });

        commit("DELETE FROM t WHERE a = 1");

        assertThat(query(machine, SELECT)).isEqualTo("2");
    }

    @Test
    void statementsThatWereLeftRunningWorkInTheNextQuery() {
        PreparedStatement prepared = machine.query(db -> {
            PreparedStatement select = db.prepareStatement("SELECT a + ? FROM t ORDER BY rowid");
            select.closeOnCompletion();
            select.setInt(1, 10);
            select.execute();
            return select;
        });
        Statement plain = machine.query(db -> {
            Statement select = db.createStatement();
            select.execute(SELECT);
            return select;
        });

        String rows = machine.query(
                db -> Script.text(prepared.executeQuery()) + " " + Script.text(plain.executeQuery(SELECT)));

        assertThat(rows).isEqualTo("11,12 1,2");
    }

    @Test
    void aCommandsBatchLosesTheEntriesThatTheDriverDrops() {
        SqliteStateMachine.Query<String> mixed = db -> {
            try (Statement statement = db.createStatement()) {
                statement.addBatch("INSERT INTO t VALUES (1, 0)");
                statement.execute("INSERT INTO t VALUES (2, 0)");
                statement.addBatch("INSERT INTO t VALUES (3, 0)");
                statement.executeBatch();
            }
            return Script.rows(db, SELECT);
        };

        try (SqliteStateMachine batching = Script.running("", mixed).strict(directory.resolve("batching"))) {
            assertThat(run(batching, "")).isEqualTo("2,3");
        }
    }

    @Test
    void theAdaptersStatementsWorkAgainAfterAnError() throws SQLException {
        try (GuardedConnection db = new GuardedConnection(":memory:", new SQLiteConfig())) {
            db.executeUnguarded("CREATE TABLE n (a)");
            OwnStatement insert = new OwnStatement(db, "INSERT INTO n VALUES (7)");
            OwnStatement sum = new OwnStatement(db, "SELECT sum(a) FROM n");
            db.executeUnguarded("DROP TABLE n");
            assertThatThrownBy(insert::run).hasMessageContaining("no such table");
            assertThatThrownBy(sum::number).hasMessageContaining("no such table");

            db.executeUnguarded("CREATE TABLE n (a)");
            insert.run();

            assertThat(sum.number()).isEqualTo(7);
        }
    }

    private void commit(String lines) {
        assertThat(run(machine, lines)).isEmpty();
        machine.commit(Script.POSITION);
    }
}
