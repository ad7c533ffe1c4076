package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.jackson.UserTypes.Point;
import io.balsa.raft.typed.Codec;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a node reports to the codecs that its state machine calls. */
final class OnANodeTest {

    record Shape(Map<Point, Double> weights) {}

    @AutoClose
    private final Nodes nodes = new Nodes("c");

    @Test
    @SuppressWarnings("FloatingPointLiteralPrecision") // JDK 17 prints it with other digits than later ones
    void aNewClustersFirstCommandWritesTheBytesOfAnyOtherThread() throws Exception {
        Codec<Shape> codec = JacksonCodec.of(Shape.class);
        Shape shape = new Shape(Map.of(new Point(1, 2), 2e23));

        try (RaftNode one = start(1, 2, command -> codec.encode(shape));
                RaftNode two = start(2, 2, command -> codec.encode(shape))) {
            RaftNode leader = one.awaitLeader().get(30, TimeUnit.SECONDS).id().value() == 1 ? one : two;
            byte[] written =
                    leader.propose(new byte[1]).get(30, TimeUnit.SECONDS).result();

            assertThat(leader.levels().orElseThrow().library()).isEqualTo(Levels.LATEST_LIBRARY);
            assertThat(written).asString(UTF_8).isEqualTo(new String(codec.encode(shape), UTF_8));
        }
    }

    @Test
    void aSnapshotsOwnWriterCannotSaveAValueThatWouldComeBackChanged() {
        StateMachine machine = new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return new byte[0];
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                return Optional.of(
                        out -> out.write(JacksonCodec.of(Object.class).encode(5L)));
            }
        };

        try (RaftNode node = start(1, 1, machine)) {
            node.awaitLeader().join();
            node.propose(new byte[1]).join();

            assertThatThrownBy(() -> node.snapshots().trigger().get(30, TimeUnit.SECONDS))
                    .hasStackTraceContaining("would come back as a java.lang.Integer");
        }
    }

    private RaftNode start(int id, int size, StateMachine machine) {
        return nodes.start(nodes.builder(id, size).stateMachine(machine));
    }
}
