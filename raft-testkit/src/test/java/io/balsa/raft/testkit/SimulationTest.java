package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("SimulationTest: A simulation of a state machine")
class SimulationTest {

    private static final int SEEDS = Integer.getInteger("seeds", 60);

    /** Sums the sizes of the commands, and returns the sum. */
    static final class Counting implements StateMachine {

        private long count;

        @Override
        public byte[] apply(Command command) {
            count += command.size();
            return Long.toString(count).getBytes(UTF_8);
        }
    }

    private static Simulation<Counting> counting() {
        return Simulation.of(Counting::new).state(machine -> machine.count).queries(random -> machine -> machine.count);
    }

    @Tag("long")
    @Test
    @DisplayName("passes if the state machine is correct, and reports the totals")
    void passesACorrectStateMachine() {
        SimulationReport report = counting().seeds(1, SEEDS).threads(2).run();

        report.assertPassed();
        assertThat(report.passed()).isTrue();
        assertThat(report.failures()).isEmpty();
        assertThat(report.firstSeed()).isEqualTo(1);
        assertThat(report.seeds()).isEqualTo(SEEDS);
        assertThat(report.totals().simulated()).isGreaterThan(Duration.ofSeconds(15L * SEEDS));
        assertThat(report.totals().acknowledged()).isGreaterThan(10L * SEEDS);
        assertThat(report.totals().reads()).isGreaterThan(10L * SEEDS);
        assertThat(report.totals().elections()).isGreaterThanOrEqualTo(SEEDS);
        assertThat(report.totals().crashes()).isPositive();
        assertThat(report.toString()).startsWith("seeds 1 to " + SEEDS + ": ").endsWith("nothing was found");
    }

    @Tag("long")
    @Test
    @DisplayName("is the same each time, on one thread or on several")
    void isDeterministic() {
        SimulationReport one = counting().seeds(7, 6).run();
        SimulationReport again = counting().seeds(7, 6).run();
        SimulationReport parallel = counting().seeds(7, 6).threads(3).run();

        assertThat(again.hash()).isEqualTo(one.hash());
        assertThat(again.totals()).isEqualTo(one.totals());
        assertThat(parallel.hash()).isEqualTo(one.hash());
        assertThat(parallel.totals()).isEqualTo(one.totals());
        assertThat(counting().seeds(8, 6).run().hash()).isNotEqualTo(one.hash());
    }

    @Test
    @DisplayName("has a different hash if commands or results differ")
    @Tag("long")
    void hashCoversCommandsAndResults() {
        SimulationReport empty = returning(new byte[0]).run();
        SimulationReport other = returning(new byte[1]).run();
        SimulationReport otherCommands =
                returning(new byte[0]).commands(random -> new byte[1]).run();

        assertThat(empty.passed()).isTrue();
        assertThat(other.hash()).isNotEqualTo(empty.hash());
        assertThat(otherCommands.hash()).isNotEqualTo(empty.hash());
    }

    private static Simulation<StateMachine> returning(byte[] result) {
        return Simulation.<StateMachine>of(() -> {
                    // without a captured value, Java would reuse one lambda instance
                    AtomicInteger captured = new AtomicInteger();
                    return command -> captured.incrementAndGet() > 0 ? result.clone() : new byte[0];
                })
                .seeds(3, 1);
    }

    @Test
    @DisplayName("needs no options, and uses the requested number of servers")
    @Tag("long")
    void servers() {
        for (int servers : new int[] {1, 2, 5}) {
            Simulation.of(Counting::new).servers(servers).seeds(1, 2).run().assertPassed();
            assertThat(counting().servers(servers).trace(1))
                    .contains("server " + servers)
                    .doesNotContain("server " + (servers + 1));
        }
    }

    @Test
    @DisplayName("passes on seven servers")
    @Tag("long")
    void passesOnSevenServers() {
        SimulationReport report = counting().servers(7).seeds(1, 10).threads(2).run();

        report.assertPassed();
        assertThat(report.totals().acknowledged()).isGreaterThan(100);
    }

    @Test
    @DisplayName("returns the same trace each time")
    void trace() {
        SimulationReport report = counting()
                .describe(command -> "count " + command.length)
                .seeds(3, 1)
                .run();

        assertThat(report.trace(3))
                .isEqualTo(report.trace(3))
                .contains("propose count ", "LEADER", "nothing was found")
                .containsPattern("applies \\d+, count ")
                .doesNotContain("says ");
        assertThat(counting().trace(3)).isEqualTo(counting().trace(3));
        assertThatThrownBy(() -> report.trace(4))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("seed 4 is not one of seed 3");
    }

    @Test
    @DisplayName("reports progress after each seed")
    void progress() {
        List<SimulationProgress> reported = new ArrayList<>();

        counting().seeds(1, 4).threads(2).onProgress(reported::add).run();

        assertThat(reported)
                .containsExactly(
                        new SimulationProgress(/* done= */ 1, /* of= */ 4, /* failed= */ 0),
                        new SimulationProgress(/* done= */ 2, /* of= */ 4, /* failed= */ 0),
                        new SimulationProgress(/* done= */ 3, /* of= */ 4, /* failed= */ 0),
                        new SimulationProgress(/* done= */ 4, /* of= */ 4, /* failed= */ 0));
    }

    @Test
    @DisplayName("ends if the progress listener throws")
    @Tag("long")
    void listenerThrows() {
        for (int threads = 1; threads <= 2; threads++) {
            Simulation<Counting> simulation = counting()
                    .seeds(1, 4)
                    .threads(threads)
                    .onProgress(progress -> {
                        throw new IllegalStateException("enough");
                    });
            assertThatThrownBy(simulation::run)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("enough");
        }
    }

    @Test
    @DisplayName("splits into one simulation per seed")
    void eachSeed() {
        assertThat(counting().seeds(5, 3).eachSeed().map(Simulation::toString))
                .containsExactly("seed 5", "seed 6", "seed 7");
        assertThat(counting().seeds(5, 3)).hasToString("seeds 5 to 7");
    }

    @Test
    @DisplayName("is not modified by setting an option")
    void isImmutable() {
        Simulation<Counting> simulation = counting().seeds(1, 2);

        assertThat(simulation.seeds(3, 1)).hasToString("seed 3");
        assertThat(simulation).hasToString("seeds 1 to 2");
    }

    @Test
    @DisplayName("rejects invalid options")
    void refusesOptions() {
        assertRejected(() -> counting().seeds(1, 0), "invalid seed range: 1 is the first of 0 seeds");
        assertRejected(
                () -> counting().seeds(Long.MAX_VALUE, 2),
                "invalid seed range: " + Long.MAX_VALUE + " is the first of 2 seeds");
        assertRejected(() -> counting().servers(0), "a simulated cluster has 1 to 9 servers, not 0");
        assertRejected(() -> counting().servers(10), "a simulated cluster has 1 to 9 servers, not 10");
        assertRejected(() -> counting().threads(0), "1 to 1024 threads, not 0");
    }

    private static void assertRejected(org.assertj.core.api.ThrowableAssert.ThrowingCallable option, String message) {
        assertThatThrownBy(option).isInstanceOf(IllegalArgumentException.class).hasMessage(message);
    }
}
