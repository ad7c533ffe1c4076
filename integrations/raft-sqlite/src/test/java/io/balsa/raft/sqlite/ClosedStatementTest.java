package io.balsa.raft.sqlite;

import static io.balsa.raft.sqlite.Script.query;
import static io.balsa.raft.sqlite.Script.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.internal.shared.adapter.UndoOffer;
import io.balsa.raft.internal.shared.call.Call;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that catch an error at which the driver closes their prepared statement, and then use it again. */
final class ClosedStatementTest {

    private static final String BAD_JSON = "INSERT INTO t VALUES (json(?))";
    private static final String MISMATCH = "INSERT INTO t (rowid) VALUES (?)";
    private static final Reuse NEXT_ROW = statement -> statement.setString(1, "1");

    @FunctionalInterface
    interface Reuse {
        void of(PreparedStatement statement) throws SQLException;
    }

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
            1 | malformed JSON | INSERT INTO t VALUES (json(?))
            1 | no such column | SELECT * FROM five('a-b') WHERE ? NOT NULL
            20 | mismatch | INSERT INTO t (rowid) VALUES (?)
            18 | too big | SELECT zeroblob(length(?) << 40)
            """)
    void theCommandFailsWithTheFirstError(int code, String message, String sql) {
        try (SqliteStateMachine machine = machine(NEXT_ROW)) {
            CommandFailedException failure = failure(machine, sql).orElseThrow();

            assertThat(failure.code()).isEqualTo(code);
            assertThat(failure).hasMessageContaining(message);
            assertThat(query(machine, "SELECT * FROM t")).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("uses")
    @Tag("long")
    void everyUseOfTheStatementCounts(Reuse use) {
        try (SqliteStateMachine machine = machine(use)) {
            assertThat(failure(machine, "SELECT json(?)").orElseThrow()).hasMessageContaining("malformed JSON");
        }
    }

    static List<Reuse> uses() {
        return List.of(
                PreparedStatement::execute,
                PreparedStatement::executeQuery,
                PreparedStatement::executeUpdate,
                PreparedStatement::addBatch,
                PreparedStatement::clearParameters,
                PreparedStatement::getMetaData,
                PreparedStatement::getResultSet,
                PreparedStatement::getMoreResults,
                statement -> statement.setObject(1, null),
                statement -> statement.getParameterMetaData().getParameterCount(),
                statement -> statement.getParameterMetaData().getParameterClassName(1));
    }

    /** Each bit of {@code commits} ends the batch after one command. An undo may repeat the commands before it. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 5})
    void onlyAnExceptionThatReachesTheNodeUndoesTheCommandWhereverBatchesEnd(int libraryLevel) {
        Call.ofCommand(libraryLevel).enter();
        try (SqliteStateMachine machine = machine(NEXT_ROW)) {
            List<Runnable> commands = List.of(
                    () -> assertThatThrownBy(() -> run(machine, MISMATCH)).isInstanceOf(IllegalArgumentException.class),
                    () -> assertThat(failure(machine, BAD_JSON)).isPresent(),
                    () -> run(machine, "INSERT INTO t VALUES (?)"),
                    () -> assertThat(failure(machine, MISMATCH)).isPresent());
            for (int commits = 8; commits < 16; commits++) {
                machine.clear();
                machine.commit(Script.POSITION);

                for (int i = 0; i < commands.size(); i++) {
                    commands.get(i).run();
                    if ((commits >> i & 1) != 0) {
                        machine.commit(Script.POSITION);
                    }
                }

                assertThat(query(machine, "SELECT * FROM t"))
                        .as("commits %s", commits)
                        .isEqualTo("begun,begun,{");
            }
        }
    }

    @Test
    @Tag("long")
    void aCommandThatCatchesBothSeesTheDriversException() {
        List<Throwable> caught = new ArrayList<>();
        try (SqliteStateMachine machine = machine(statement -> caught.add(catchThrowable(statement::execute)))) {
            run(machine, BAD_JSON);

            assertThat(caught.get(0))
                    .hasToString("java.sql.SQLException: statement is not executing")
                    .hasNoCause();
            assertThat(query(machine, "SELECT * FROM t")).isEqualTo("begun");
        }
    }

    @Test
    void fromLevel8TheStatementTakesTheNextRow() {
        Call.ofCommand(8).enter();
        try (SqliteStateMachine machine = machine(statement -> {
            statement.setString(1, "[1]");
            statement.executeUpdate();
        })) {
            run(machine, BAD_JSON);

            assertThat(query(machine, "SELECT * FROM t")).isEqualTo("begun,[1]");
        }
    }

    @Test
    void aMistakeInTheSqlStopsTheNode() {
        try (SqliteStateMachine machine = machine(NEXT_ROW)) {
            assertThat(failure(machine, "SELECT json_object(?)")).isEmpty();
        }
    }

    @Test
    void aStatementThatTheApplicationClosedStopsTheNode() {
        try (SqliteStateMachine machine = machine(statement -> {
            statement.close();
            statement.execute();
        })) {
            assertThat(failure(machine, BAD_JSON)).isEmpty();
        }
    }

    /** A replica that has restarted between the two commands would not get the exception. */
    @Test
    void aStatementThatClosedInAnEarlierCommandStopsTheNode() {
        List<PreparedStatement> kept = new ArrayList<>();
        try (SqliteStateMachine machine = machine(statement -> {
            for (PreparedStatement earlier : kept) {
                earlier.execute();
            }
            kept.add(statement);
        })) {
            run(machine, BAD_JSON);

            assertThat(failure(machine, BAD_JSON)).isEmpty();
        }
    }

    /** A command writes a row, runs its SQL with a bad parameter, and uses the statement again if that fails. */
    private SqliteStateMachine machine(Reuse reuse) {
        return new Script("", "CREATE TABLE t (a); CREATE VIRTUAL TABLE five USING fts5 (a)") {
            @Override
            public byte[] apply(Connection db, Command command) {
                try {
                    update(db, "INSERT INTO t VALUES ('begun')");
                    PreparedStatement statement = db.prepareStatement(new String(command.data(), UTF_8));
                    statement.setString(1, "{");
                    if (catchThrowable(statement::execute) != null) {
                        reuse.of(statement);
                    }
                    return new byte[0];
                } catch (SQLException e) {
                    throw new IllegalArgumentException("wrapped", e);
                }
            }
        }.strict(directory.resolve("test.db"));
    }

    /** Treats the exception as the node does. Empty if the node would stop. */
    private static Optional<CommandFailedException> failure(SqliteStateMachine machine, String sql) {
        assertThatThrownBy(() -> run(machine, sql)).hasRootCauseMessage("statement is not executing");
        return UndoOffer.take(7).map(offer -> offer.undo().get());
    }
}
