package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the testkit finds in tables without being asked. No result shows any of these faults. */
class TablesTest {

    private static final Protocol<Long, Long, Long, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64());
    private static final Codec<Long> UNREADABLE = Codec.of(value -> new byte[1], Codec.int64()::decode);

    /** A positive command adds that row, and its negative removes it. */
    static class Rows extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, Long> rows;
        private final long value;

        Rows(Codec<Long> values, long value) {
            super(PROTOCOL);
            this.rows = declareTable("rows", Codec.int64(), values);
            this.value = value;
        }

        @Override
        protected Long execute(Long key) {
            if (key > 0) {
                rows.put(key, value);
            } else {
                rows.remove(-key);
            }
            return key;
        }

        @Override
        protected Long read(Long unused) {
            return rows.size();
        }
    }

    private static Simulation<Rows> simulation(Supplier<Rows> machines) {
        return Simulation.of(machines)
                .commands(random -> Codec.int64().encode(random.nextLong(-100, 200)))
                .seeds(1, 1);
    }

    @Test
    void equalTablesPassBesideAChosenArray() {
        simulation(() -> new Rows(Codec.int64(), 1))
                .state(machine -> new long[] {machine.rows.size()})
                .run()
                .assertPassed();
    }

    @Test
    void differentRowsAreFoundWithAndWithoutAChosenState() {
        AtomicLong instances = new AtomicLong();
        Simulation<Rows> simulation = simulation(() -> new Rows(Codec.int64(), instances.incrementAndGet()));

        assertFails(simulation, Kind.STATE, "the tables {rows=");
        assertFails(simulation.state(machine -> "same"), Kind.STATE, "same and the tables {rows=");
    }

    @Test
    void differentRowsAreFoundBehindAWrapper() {
        AtomicLong instances = new AtomicLong();
        Supplier<StateMachine> wrappers = () -> {
            Rows wrapped = new Rows(Codec.int64(), instances.incrementAndGet());
            return command -> wrapped.apply(command).clone();
        };
        Simulation<StateMachine> simulation = Simulation.of(wrappers)
                .commands(random -> Codec.int64().encode(random.nextLong(1, 200)))
                .seeds(1, 1);

        assertFails(simulation, Kind.STATE, "the tables {rows=");
    }

    @Test
    @SuppressWarnings("UnnecessaryMethodReference") // the wrapper hides the tables
    void aDifferentRowThatIsOverwrittenIsFound() {
        AtomicLong instances = new AtomicLong();
        Supplier<StateMachine> wrappers = () -> {
            Rows wrapped = new Rows(Codec.int64(), instances.incrementAndGet()) {
                @Override
                protected Long execute(Long key) {
                    return super.execute(rows.put(0L, 0L) ? 1L : -1L);
                }
            };
            return wrapped::apply;
        };

        assertFails(
                Simulation.of(wrappers)
                        .commands(random -> Codec.int64().encode(1L))
                        .seeds(1, 1),
                Kind.STATE,
                "the tables {rows=");
    }

    @Test
    void noFailedCommandKeepsItsRowsInTheSimulator() {
        AtomicLong failures = new AtomicLong();
        Supplier<Rows> failing = () -> new Rows(Codec.int64(), 1) {
            @Override
            protected Long execute(Long key) {
                assertThat(rows.contains(0L)).isFalse();
                if (key % 2 == 0) {
                    rows.put(0L, key);
                    failures.incrementAndGet();
                    throw new CommandFailedException(1, "even", null);
                }
                return super.execute(key);
            }
        };

        simulation(failing).run().assertPassed();

        assertThat(failures).hasPositiveValue();
    }

    @Test
    void restoreThatLosesRowsIsFound() {
        Supplier<Rows> forgetful = () -> new Rows(Codec.int64(), 1) {
            @Override
            public void restore(InputStream in) {}
        };

        assertFails(simulation(forgetful).seeds(1, 3), Kind.SNAPSHOT, "does not hold all of the state");
    }

    @Test
    void unreadableRowFailsItsCommandInTheSimulator() {
        assertFails(simulation(() -> new Rows(UNREADABLE, 1)), Kind.EXCEPTION, "cannot be decoded");
    }

    private static void assertFails(Simulation<?> simulation, Kind kind, String text) {
        assertThat(simulation.run().failures()).isNotEmpty().allSatisfy(failure -> {
            assertThat(failure.toString()).contains(text);
            assertThat(failure.kind()).isEqualTo(kind);
        });
    }

    @Test
    void unreadableRowFailsOnlyTheSnapshotsOfAnOrdinaryNode() {
        try (Nodes nodes = new Nodes("test")) {
            RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(new Rows(UNREADABLE, 1)));
            await().until(() -> node.health().ready());

            PROTOCOL.client(node).propose(7L).join();

            assertThatThrownBy(node.snapshots().trigger()::join).hasStackTraceContaining("row 7 of table rows");
            assertThat(node.snapshots().latest()).isEmpty();
            PROTOCOL.client(node).propose(-7L).join();
            assertThat(node.snapshots().trigger().join().index()).isPositive();
        }
    }

    @Nested
    class InATestCluster {

        @RegisterExtension
        final RaftCluster<Rows> cluster = RaftCluster.of(1, () -> new Rows(UNREADABLE, 1))
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

        @Test
        void unreadableRowThrows() {
            RaftNode node = cluster.node(1);

            assertThatThrownBy(PROTOCOL.client(node).propose(7L)::join).hasCauseInstanceOf(RaftException.class);

            assertThatThrownBy(() -> cluster.afterEach(null)).hasStackTraceContaining("row 7 of table rows");
        }
    }
}
