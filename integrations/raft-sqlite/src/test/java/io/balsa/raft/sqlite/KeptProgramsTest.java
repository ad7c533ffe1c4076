package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.call.Call;
import io.balsa.raft.call.Cancellation;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.SafeStmtPtr;

final class KeptProgramsTest {

    private static final String SELECT = "SELECT a, typeof(?) FROM t ORDER BY a";
    private static final String UNBOUND = "1,null,2,null";

    @AutoClose
    private SqliteStateMachine machine;

    @BeforeEach
    void open(@TempDir Path directory) {
        machine = new Script("", "CREATE TABLE t (a); INSERT INTO t VALUES (1), (2)").strict(directory.resolve("db"));
    }

    @Test
    void theNextQueryGetsTheProgramButNoParameterLimitTimeoutOrRow() {
        SafeStmtPtr program = machine.query(db -> {
            try (PreparedStatement first = db.prepareStatement(SELECT)) {
                first.setMaxRows(1);
                first.setQueryTimeout(5);
                first.closeOnCompletion();
                first.setString(1, "secret");
                first.executeQuery().next();
                first.addBatch();
                return programOf(first);
            }
        });

        machine.query(db -> {
            try (PreparedStatement next = db.prepareStatement(SELECT)) {
                assertThat(programOf(next)).isSameAs(program);
                assertThat(List.of(next.getMaxRows(), next.getQueryTimeout())).containsOnly(0);
                assertThat(next.getParameterMetaData().getParameterCount()).isEqualTo(1);
                assertThat(next.getMetaData().getColumnCount()).isEqualTo(2);
                assertThat(Script.text(next.executeQuery())).isEqualTo(UNBOUND);
                return assertThat(next.isClosed()).isFalse();
            }
        });
    }

    @Test
    void aClosedStatementAndItsRowsCannotReachTheNextOne() {
        String rows = machine.query(db -> {
            PreparedStatement first = db.prepareStatement(SELECT);
            ResultSet oldRows = first.executeQuery();
            first.close();

            try (PreparedStatement next = db.prepareStatement(SELECT)) {
                ResultSet newRows = next.executeQuery();
                assertThat(List.of(first.isClosed(), oldRows.isClosed())).containsOnly(true);
                assertThat(oldRows.next()).isFalse();
                assertThatThrownBy(() -> oldRows.getInt(1)).isInstanceOf(SQLException.class);
                assertThatThrownBy(() -> first.setInt(1, 7)).isInstanceOf(SQLException.class);
                assertThatThrownBy(first::executeQuery).isInstanceOf(SQLException.class);
                oldRows.close();
                first.close();
                return Script.text(newRows);
            }
        });

        assertThat(rows).isEqualTo(UNBOUND);
    }

    @Test
    void twoOpenStatementsWithOneTextAreIndependent() {
        query(machine, SELECT);

        String rows = machine.query(db -> {
            try (PreparedStatement outer = db.prepareStatement(SELECT)) {
                outer.setInt(1, 7);
                ResultSet outerRows = outer.executeQuery();
                return Script.rows(db, SELECT) + " " + Script.text(outerRows);
            }
        });

        assertThat(rows).isEqualTo(UNBOUND + " 1,integer,2,integer");
    }

    @Test
    void rowsThatWereNeverRequestedDoNotPinTheNextQuery() {
        machine.query(db -> {
            try (PreparedStatement select = db.prepareStatement(SELECT)) {
                return select.execute();
            }
        });

        commit("DELETE FROM t WHERE a = 1");

        assertThat(query(machine, SELECT)).isEqualTo("2,null");
    }

    @Test
    void aCancelledQueryLeavesNothingBehindEvenIfItCatchesTheError() {
        String count = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)"
                + " SELECT i FROM n WHERE i IN (1, 2) LIMIT coalesce(?, 2)";
        SafeStmtPtr program = programFor(count);
        AtomicInteger checks = new AtomicInteger();
        Call call = Call.NONE.stoppedBy(new Cancellation(() -> checks.incrementAndGet() > 10));

        call.run(() -> machine.query(db -> {
            try (PreparedStatement endless = db.prepareStatement(count)) {
                assertThat(programOf(endless)).isSameAs(program);
                endless.setInt(1, 3);
                ResultSet rows = endless.executeQuery();
                return assertThatThrownBy(() -> Script.text(rows)).hasMessageContaining("SQLITE_INTERRUPT");
            }
        }));

        assertThat(query(machine, count)).isEqualTo("1,2");
    }

    @Test
    void aProgramThatTheDriverClosedAtAnErrorIsCompiledAgain() {
        String parse = "SELECT json(coalesce(?, '[]'))";
        query(machine, parse);

        machine.query(db -> {
            try (PreparedStatement select = db.prepareStatement(parse)) {
                select.setString(1, "{");
                return assertThatThrownBy(select::executeQuery).hasMessageContaining("malformed JSON");
            }
        });

        assertThat(query(machine, parse)).isEqualTo("[]");
    }

    @Test
    void aStatementHasTheNewSchemaBeforeItRuns() {
        commit("CREATE VIEW v AS SELECT 1");
        List.of("SELECT * FROM t", "SELECT * FROM v", "SELECT a FROM t").forEach(sql -> query(machine, sql));

        commit("ALTER TABLE t ADD b\nALTER TABLE t RENAME a TO c\nDROP VIEW v\nCREATE VIEW v AS SELECT 2");

        assertThat(query(machine, "SELECT * FROM v")).isEqualTo("2");
        assertThat(machine.<Integer>query(db -> columnsOf(db, "SELECT * FROM t")))
                .isEqualTo(2);
        assertThatThrownBy(() -> programFor("SELECT a FROM t")).hasMessageContaining("no such column: a");
    }

    @Test
    void aStatementThatOutlivedItsQueryIsNotKept() {
        PreparedStatement old = machine.query(db -> db.prepareStatement("SELECT * FROM t"));
        commit("ALTER TABLE t ADD b");

        int columns = machine.query(db -> {
            Script.rows(db, SELECT);
            old.close();
            return columnsOf(db, "SELECT * FROM t");
        });

        assertThat(columns).isEqualTo(2);
    }

    @Test
    void onlyTheRecentlyUsedProgramsAreKept() {
        SafeStmtPtr rare = programFor("SELECT 'rare'");
        SafeStmtPtr frequent = programFor(SELECT);

        IntStream.range(0, 100).forEach(i -> List.of("SELECT " + i, SELECT).forEach(this::programFor));

        assertThat(rare.isClosed()).isTrue();
        assertThat(programFor(SELECT)).isSameAs(frequent);
    }

    @Test
    void aPragmaAnEntrysQueryAndACommandsConnectionCompileTheirOwnProgram() {
        SafeStmtPtr kept = programFor(SELECT);

        SafeStmtPtr ofPragma = programFor("PRAGMA table_info(t)");
        SafeStmtPtr ofEntry = Call.ofCommand(1).run(() -> programFor(SELECT));
        run(machine, "INSERT INTO t VALUES (3)");
        SafeStmtPtr ofWriter = programFor(SELECT);

        assertThat(List.of(ofPragma, ofEntry, ofWriter)).allMatch(SafeStmtPtr::isClosed);
        assertThat(kept.isClosed()).isFalse();
    }

    private void commit(String lines) {
        assertThat(run(machine, lines)).isEmpty();
        machine.commit(Script.POSITION);
    }

    private SafeStmtPtr programFor(String sql) {
        return machine.query(db -> {
            try (PreparedStatement statement = db.prepareStatement(sql)) {
                return programOf(statement);
            }
        });
    }

    private static SafeStmtPtr programOf(PreparedStatement statement) {
        return ((CoreStatement) statement).pointer;
    }

    private static int columnsOf(Connection db, String sql) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            return statement.getMetaData().getColumnCount();
        }
    }
}
