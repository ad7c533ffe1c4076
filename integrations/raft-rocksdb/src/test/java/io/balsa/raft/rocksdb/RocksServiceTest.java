package io.balsa.raft.rocksdb;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class RocksServiceTest {

    private static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    /** Adds up positive amounts. Its only query is "total". */
    private static final class Total extends RocksService<Long, Long, String, Long> {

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
        protected Long execute(RocksBatch batch, Long amount) throws RocksDBException {
            long total = read(batch, "total") + amount;
            batch.put(Codec.utf8().encode("total"), Codec.int64().encode(total));
            return total;
        }

        @Override
        protected Long read(RocksView view, String key) throws RocksDBException {
            if (!key.equals("total")) {
                throw new IllegalArgumentException("unknown query " + key);
            }
            return view.get(Codec.utf8().encode(key)).map(Codec.int64()::decode).orElse(0L);
        }
    }

    @TempDir
    private Path directory;

    private RocksService<Long, Long, String, Long> service = new Total();

    @RegisterExtension
    final RaftCluster<RocksStateMachine> cluster = RaftCluster.byId(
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
        service = RocksService.of(PROTOCOL, service::execute, service::read);
        cluster.restart(first);

        assertThat(total).isEqualTo(12);
        assertThat(client.read("total").join()).isEqualTo(12);
        assertThat(cluster.inspect(first, RocksServiceTest::contents))
                .isNotEmpty()
                .isEqualTo(cluster.inspect(cluster.leader(), RocksServiceTest::contents));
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
                .isThrownBy(() -> new RocksStateMachine(directory.resolve("plain"), service))
                .withMessageContaining("stateMachine method");
    }

    private static byte[] contents(RocksStateMachine database) {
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
        var numbering = new RocksService<>(PROTOCOL) {
            private long lastId;

            @Override
            protected Long execute(RocksBatch batch, Long order) {
                return ++lastId;
            }

            @Override
            protected Long read(RocksView view, String query) {
                return lastId;
            }
        };

        assertThatThrownBy(() -> numbering.stateMachine(directory))
                .hasMessageContaining("its field lastId changes. Keep the value in the database");
    }
}
