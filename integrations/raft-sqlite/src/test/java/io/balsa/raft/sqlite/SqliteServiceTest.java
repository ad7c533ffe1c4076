package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.StateContents;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SqliteServiceTest {

    private static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    /** Adds up positive amounts. Its only query is "total". */
    private static final class Total extends SqliteService<Long, Long, String, Long> {

        Total() {
            super(PROTOCOL);
        }

        @Override
        protected void check(Long amount) {
            if (amount <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            try (PreparedStatement create = db.prepareStatement("CREATE TABLE amounts (total INTEGER)")) {
                create.executeUpdate();
            }
        }

        @Override
        protected Long execute(Connection db, Long amount) throws SQLException {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO amounts VALUES (?)")) {
                insert.setLong(1, amount);
                insert.executeUpdate();
            }
            return read(db, "total");
        }

        @Override
        protected Long read(Connection db, String column) throws SQLException {
            try (PreparedStatement select = db.prepareStatement("SELECT sum(" + column + ") FROM amounts");
                    ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }

    @TempDir
    private Path directory;

    private SqliteService<Long, Long, String, Long> service = new Total();

    @RegisterExtension
    final RaftCluster<SqliteStateMachine> cluster = RaftCluster.byId(
                    3, id -> service.stateMachine(directory.resolve("node-" + id)))
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    private final TypedClient<Long, Long, String, Long> client = PROTOCOL.client(cluster);

    @Test
    void implementsOnlyInterfacesThatAProxyCanCall() {
        assertThat(ServiceStateMachine.class.getInterfaces())
                .containsExactly(CommandValidator.class, QueryHandler.class);
    }

    @Test
    void commandsAndQueriesSurviveAFailoverAndARestart() {
        client.propose(5L).join();
        long first = cluster.leader();

        cluster.kill(first);
        long total = client.propose(7L).join();
        service = SqliteService.of(PROTOCOL, service::initialize, service::execute, service::read);
        cluster.restart(first);

        assertThat(total).isEqualTo(12);
        assertThat(client.read("total").join()).isEqualTo(12);
        assertThat(cluster.inspect(first, SqliteServiceTest::contents))
                .isNotEmpty()
                .isEqualTo(cluster.inspect(cluster.leader(), SqliteServiceTest::contents));
    }

    @Test
    void invalidCommandsAndQueriesFailAlone() {
        assertThatThrownBy(cluster.propose(new byte[3])::join).hasCauseInstanceOf(ProposalRefusedException.class);
        assertThatThrownBy(client.propose(-1L)::join).hasCauseInstanceOf(ProposalRefusedException.class);
        assertThatThrownBy(client.read("other")::join).hasStackTraceContaining("other");

        assertThat(client.propose(1L).join()).isEqualTo(1);
    }

    @Test
    void thePlainAdapterRefusesAServiceThatItWouldNotValidate() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SqliteStateMachine(directory.resolve("plain"), service))
                .withMessageContaining("stateMachine method");
    }

    private static byte[] contents(SqliteStateMachine database) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateContents contents = database.captureContents().orElseThrow()) {
            contents.writeTo(part -> out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    @Test
    void stateInAFieldIsRefused() {
        var numbering = new SqliteService<>(PROTOCOL) {
            private long lastId;

            @Override
            protected Long execute(Connection db, Long order) {
                return ++lastId;
            }

            @Override
            protected Long read(Connection db, String query) {
                return lastId;
            }
        };

        assertThatThrownBy(() -> numbering.stateMachine(directory.resolve("ids.db")))
                .hasMessageContaining("its field lastId changes. Keep the value in the database");
    }
}
