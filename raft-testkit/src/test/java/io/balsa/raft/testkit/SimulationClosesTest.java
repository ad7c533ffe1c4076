package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("SimulationClosesTest: A simulation closes every state machine and snapshot writer once")
class SimulationClosesTest {

    private final List<Database> created = new ArrayList<>();

    private class Database implements StateMachine, AutoCloseable {
        private int closed;
        private int openWriters;

        Database() {
            created.add(this);
        }

        @Override
        public byte[] apply(Command command) {
            assertThat(closed).isZero();
            return command.data();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            openWriters++;
            return Optional.of(new SnapshotWriter() {
                @Override
                public void writeTo(OutputStream out) {}

                @Override
                public void close() {
                    openWriters--;
                }
            });
        }

        @Override
        public void restore(InputStream in) {}

        @Override
        public void close() {
            closed++;
            assertThat(openWriters).isZero();
        }
    }

    @AfterEach
    void allAreClosedOnce() {
        assertThat(created).extracting(database -> database.closed).containsOnly(1);
    }

    @Test
    @DisplayName("after a run that passes")
    @Tag("long")
    void passing() {
        Simulation.of(Database::new)
                .state(database -> database.closed)
                .seeds(1, 3)
                .run()
                .assertPassed();
    }

    @Test
    @DisplayName("after a run that fails")
    void failing() {
        Simulation<Database> simulation =
                Simulation.of(Database::new).state(created::indexOf).seeds(1, 1);

        assertThat(simulation.run().failures())
                .extracting(SimulationFailure::kind)
                .containsExactly(SimulationFailure.Kind.STATE);
    }

    @Test
    @DisplayName("even if closing throws, which fails the seed")
    void throwing() {
        Simulation<Database> simulation = Simulation.of(() -> new Database() {
            @Override
            public void close() {
                super.close();
                throw new IllegalStateException("still busy");
            }
        });

        assertThatThrownBy(simulation.seeds(1, 1).run()::assertPassed)
                .hasMessageContainingAll("close() threw", "still busy");
    }
}
