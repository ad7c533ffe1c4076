package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@DisplayName("SimulationTimeTest: A simulation of a timed state machine")
class SimulationTimeTest {

    private static <M extends Alarms> Simulation<M> simulationOf(Supplier<M> machines, int seeds) {
        return Alarms.withCommands(Simulation.of(machines)).seeds(1, seeds);
    }

    @Test
    @DisplayName("passes if results, queries, states and snapshots depend only on the log")
    void passes() {
        Simulation<Alarms> simulation = simulationOf(Alarms::new, 4)
                .queries(random -> Alarms::nextDeadline)
                .state(alarms -> new TreeMap<>(alarms.deadlines));

        simulation.run().assertPassed();

        assertThat(simulation.trace(1)).contains("advances to ");
    }

    @Test
    @DisplayName("detects an advance that expires different things on different servers")
    void nondeterministicAdvance() {
        AtomicInteger instances = new AtomicInteger();
        Supplier<Alarms> skewed = () -> new Alarms() {
            private final long skew = 100L * instances.incrementAndGet();

            @Override
            public void advance(long now) {
                super.advance(now + skew);
            }
        };

        List<SimulationFailure> failures = simulationOf(skewed, 1).run().failures();

        assertThat(failures).singleElement().satisfies(failure -> {
            assertThat(failure.kind()).isEqualTo(Kind.DIVERGENCE);
            assertThat(failure.message()).contains("the next deadline is");
        });
    }

    @Test
    @DisplayName("detects deadlines that a snapshot omits, without state comparison")
    void deadlineMissingFromSnapshot() {
        Supplier<Alarms> forgetful = () -> new Alarms() {
            @Override
            public void restore(InputStream in) throws IOException {
                super.restore(in);
                deadlines.clear();
            }
        };

        List<SimulationFailure> failures = simulationOf(forgetful, 4).run().failures();

        assertThat(failures).isNotEmpty().allSatisfy(failure -> {
            assertThat(failure.kind()).isEqualTo(Kind.SNAPSHOT);
            assertThat(failure.message()).contains("a snapshot may not hold every deadline");
        });
    }

    @Test
    @DisplayName("names the call of advance that throws")
    void throwingAdvance() {
        Supplier<Alarms> throwing = () -> new Alarms() {
            @Override
            public void advance(long now) {
                if (nextDeadline() <= now) {
                    throw new IllegalStateException("cannot ring");
                }
            }
        };

        List<SimulationFailure> failures = simulationOf(throwing, 1).run().failures();

        assertThat(failures).singleElement().satisfies(failure -> {
            assertThat(failure.kind()).isEqualTo(Kind.EXCEPTION);
            assertThat(failure.message()).contains("cannot ring", "advance(");
        });
    }
}
