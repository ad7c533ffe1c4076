package io.balsa.raft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RaftClusterViewsTest {

    private static final Codec<String> TEXT = Codec.utf8();

    private static final class Secrets extends TypedStateMachine<String, String, String, String> {
        private final StateTable<String, String> rows = declareTable("rows", TEXT, TEXT);

        Secrets() {
            super(new Protocol<>(TEXT, TEXT, TEXT, TEXT));
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected String execute(String command) {
            return command;
        }

        @Override
        protected String read(String key) {
            return rows.get(key).orElse("answered");
        }
    }

    /** A guard refuses every query, but forwards the view. Any other wrapper passes both on. */
    private record Wrapper(StateMachine inner, boolean isGuard) implements StateMachine, QueryHandler {

        @Override
        public byte[] apply(Command command) {
            return inner.apply(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return isGuard ? TEXT.encode("forbidden") : ((QueryHandler) inner).query(query);
        }

        @Override
        public Optional<QueryHandler> captureView() {
            Optional<QueryHandler> captured = ((QueryHandler) inner).captureView();
            return isGuard ? captured : captured.map(view -> query -> view.query(query));
        }
    }

    /** Three wrappers, of which the node's id names the guard. */
    private static StateMachine guardedAt(long depth) {
        StateMachine machine = new Secrets();
        for (int layer = 1; layer <= 3; layer++) {
            machine = new Wrapper(machine, layer == depth);
        }
        return machine;
    }

    @RegisterExtension
    final RaftCluster<StateMachine> cluster = RaftCluster.<StateMachine>byId(3, RaftClusterViewsTest::guardedAt)
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    @Test
    void noViewSkipsAWrapperThatForwardsIt() {
        assertThat(cluster.nodes())
                .extracting(node ->
                        TEXT.decode(node.query(ReadPolicy.LOCAL, new byte[0]).join()))
                .containsExactly("forbidden", "forbidden", "forbidden");
    }
}
