package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SimulationFindingsTest: A simulation finds a state machine that")
class SimulationFindingsTest {

    /** Computes the result of the n-th command in the m-th state machine instance; both numbers start at 1. */
    @FunctionalInterface
    private interface Behaviour {
        String result(int instance, int command);
    }

    private static Simulation<StateMachine> simulationOf(Behaviour behaviour) {
        AtomicInteger instances = new AtomicInteger();
        return Simulation.<StateMachine>of(() -> {
                    int instance = instances.incrementAndGet();
                    AtomicInteger commands = new AtomicInteger();
                    return command -> behaviour
                            .result(instance, commands.incrementAndGet())
                            .getBytes(UTF_8);
                })
                .servers(3)
                .seeds(1, 1);
    }

    private static SimulationFailure onlyFailure(Simulation<?> simulation) {
        SimulationReport report = simulation.run();
        assertThat(report.failures()).hasSize(1);
        return report.failures().get(0);
    }

    /** The log index of the nth command, counted from 1, in a passing run with the same seed. */
    private static long indexOfCommand(int number) {
        List<Long> indexes = new ArrayList<>();
        Simulation.<StateMachine>of(() -> command -> {
                    indexes.add(command.index());
                    return new byte[0];
                })
                .servers(3)
                .seeds(1, 1)
                .run()
                .assertPassed();
        return indexes.stream()
                .distinct()
                .sorted()
                .skip(number - 1L)
                .findFirst()
                .orElseThrow();
    }

    @Test
    @DisplayName("uses a counter shared by all replicas, at the first command")
    void sharedCounter() {
        AtomicInteger shared = new AtomicInteger();

        SimulationFailure failure = onlyFailure(simulationOf((instance, command) -> "" + shared.incrementAndGet()));

        assertThat(failure.kind()).isEqualTo(Kind.DIVERGENCE);
        assertThat(failure.index()).hasValue(indexOfCommand(1));
        assertThat(failure.command()).isPresent();
        assertThat(failure.message())
                .startsWith("state machines diverge at index " + indexOfCommand(1) + ", command "
                        + failure.command().orElseThrow() + ": server ")
                .contains("returned '1'");
    }

    @Test
    @DisplayName("returns its own identity, at the first command")
    void identity() {
        SimulationFailure failure = onlyFailure(simulationOf((instance, command) -> "I am " + instance));

        assertThat(failure.kind()).isEqualTo(Kind.DIVERGENCE);
        assertThat(failure.index()).hasValue(indexOfCommand(1));
    }

    @Test
    @DisplayName("diverges later, at the first divergent command")
    void laterDifference() {
        SimulationFailure failure =
                onlyFailure(simulationOf((instance, command) -> command < 5 ? "" : "I am " + instance));

        assertThat(failure.kind()).isEqualTo(Kind.DIVERGENCE);
        assertThat(failure.index()).hasValue(indexOfCommand(5));
    }

    @Test
    @DisplayName("is reused by its supplier after a restart")
    void sameInstance() {
        StateMachine one = command -> new byte[0];

        SimulationFailure failure = onlyFailure(Simulation.of(() -> one).seeds(1, 1));

        assertThat(failure.kind()).isEqualTo(Kind.SUPPLIER);
        assertThat(failure.message()).startsWith("the supplier returned the same state machine twice");
        assertThat(failure.index()).isEmpty();
    }

    @Test
    @DisplayName("throws on some replicas only, at that command")
    void throwsOnSome() {
        SimulationFailure failure = onlyFailure(simulationOf((instance, command) -> {
            if (instance % 2 == 0 && command == 3) {
                throw new IllegalStateException("replica-specific");
            }
            return "";
        }));

        assertThat(failure.kind()).isEqualTo(Kind.DIVERGENCE);
        assertThat(failure.index()).hasValue(indexOfCommand(3));
        assertThat(failure.message())
                .contains("threw java.lang.IllegalStateException: replica-specific", "returned nothing");
    }

    @Test
    @DisplayName("throws on every replica, and reports that clearly")
    void throwsOnAll() {
        SimulationReport report = simulationOf((instance, command) -> {
                    if (command == 4) {
                        throw new IllegalStateException("overdrawn");
                    }
                    return "";
                })
                .run();
        SimulationFailure failure = report.failures().get(0);

        assertThat(failure.kind()).isEqualTo(Kind.EXCEPTION);
        assertThat(failure.index()).hasValue(indexOfCommand(4));
        assertThat(failure.message())
                .startsWith("the state machine threw java.lang.IllegalStateException: overdrawn at index "
                        + indexOfCommand(4) + ", command ")
                .contains("Every server would stop there");
        assertThat(failure.cause()).containsInstanceOf(IllegalStateException.class);
    }

    @Test
    @DisplayName("returns null")
    void returnsNull() {
        SimulationFailure failure = onlyFailure(Simulation.of(NullResult::new).seeds(1, 1));

        assertThat(failure.kind()).isEqualTo(Kind.EXCEPTION);
        assertThat(failure.message()).startsWith("the state machine returned null at index ");
    }

    private static final class NullResult implements StateMachine {

        @Override
        @SuppressWarnings("NullAway") // returning null is the bug under test
        public byte[] apply(Command command) {
            return null;
        }
    }

    /** Returns the right results, but its state differs between replicas from the third command on. */
    private static final class HiddenState implements StateMachine {

        private final int instance;
        private int commands;

        HiddenState(int instance) {
            this.instance = instance;
        }

        @Override
        public byte[] apply(Command command) {
            commands++;
            return new byte[0];
        }

        int state() {
            return commands < 3 ? 0 : instance;
        }
    }

    @Test
    @DisplayName("returns equal results but holds different state, at the first command that causes it")
    void differentState() {
        AtomicInteger instances = new AtomicInteger();
        Simulation<HiddenState> simulation = Simulation.of(() -> new HiddenState(instances.incrementAndGet()))
                .servers(3)
                .seeds(1, 1);

        simulation.run().assertPassed();
        SimulationFailure failure = onlyFailure(simulation.state(HiddenState::state));

        assertThat(failure.kind()).isEqualTo(Kind.STATE);
        assertThat(failure.index()).hasValue(indexOfCommand(3));
    }

    @Test
    @DisplayName("holds different state that only a query reveals")
    void differentQuery() {
        AtomicInteger instances = new AtomicInteger();

        SimulationFailure failure = onlyFailure(Simulation.of(() -> new HiddenState(instances.incrementAndGet()))
                .queries(random -> HiddenState::state)
                .seeds(1, 1));

        assertThat(failure.kind()).isEqualTo(Kind.READ);
        assertThat(failure.message()).startsWith("a query returned ");
    }

    @Test
    @DisplayName("returns mutable state from a query")
    void leakingQuery() {
        Simulation<ExposedList> simulation = Simulation.of(ExposedList::new).seeds(1, 1);

        simulation
                .queries(random -> machine -> List.copyOf(machine.indexes))
                .run()
                .assertPassed();
        SimulationFailure failure = onlyFailure(simulation.queries(random -> machine -> machine.indexes));

        assertThat(failure.kind()).isEqualTo(Kind.OPTION);
        assertThat(failure.message()).contains("return a copy");
    }

    private static final class ExposedList implements StateMachine {

        private final List<Long> indexes = new ArrayList<>();

        @Override
        public byte[] apply(Command command) {
            indexes.add(command.index());
            return new byte[0];
        }
    }

    @Test
    @DisplayName("has states that cannot be compared")
    void incomparableState() {
        SimulationFailure failure =
                onlyFailure(simulationOf((instance, command) -> "").state(machine -> new Object()));

        assertThat(failure.kind()).isEqualTo(Kind.STATE);
        assertThat(failure.message()).contains("needs equals");
    }

    @Test
    @DisplayName("reuses a result array")
    void reusesResult() {
        SimulationFailure failure = onlyFailure(Simulation.<StateMachine>of(() -> {
                    byte[] reused = new byte[1];
                    return command -> {
                        reused[0]++;
                        return reused;
                    };
                })
                .seeds(1, 1));

        assertThat(failure.kind()).isEqualTo(Kind.EXCEPTION);
        assertThat(failure.message()).contains("has changed an array that it had returned as a result");
    }

    @Test
    @DisplayName("has a command or query generator that throws")
    void optionsThrow() {
        Simulation<StateMachine> simulation = simulationOf((instance, command) -> "");

        assertOptionFailure(
                simulation.commands(random -> {
                    throw new IllegalStateException("broken");
                }),
                ".commands(...) threw java.lang.IllegalStateException: broken");
        assertOptionFailure(
                simulation.commands(random -> new byte[2000]),
                ".commands(...) returned a command of 2000 bytes, but at most 1024 are possible in a simulation");
        assertOptionFailure(
                simulation.queries(random -> {
                    throw new IllegalStateException("broken");
                }),
                ".queries(...) threw java.lang.IllegalStateException: broken");
        assertOptionFailure(
                simulation.queries(random -> machine -> {
                    throw new IllegalStateException("broken");
                }),
                "a query threw java.lang.IllegalStateException: broken");
        assertOptionFailure(
                simulation.queries(random -> machine -> {
                    throw new NoClassDefFoundError("Missing");
                }),
                "a query threw java.lang.NoClassDefFoundError: Missing");
        assertOptionFailure(
                simulation.state(machine -> {
                    throw new IllegalStateException("broken");
                }),
                ".state(...) threw java.lang.IllegalStateException: broken");
    }

    private static void assertOptionFailure(Simulation<?> simulation, String message) {
        SimulationFailure failure = onlyFailure(simulation);
        assertThat(failure.kind()).isEqualTo(Kind.OPTION);
        assertThat(failure.message()).isEqualTo(message);
        assertThat(failure.cause().isPresent()).isEqualTo(message.contains("threw"));
    }

    @Test
    @DisplayName("has a supplier that throws")
    void supplierThrows() {
        SimulationFailure failure = onlyFailure(Simulation.<StateMachine>of(() -> {
                    throw new IllegalStateException("supplier failed");
                })
                .seeds(1, 1));

        assertThat(failure.kind()).isEqualTo(Kind.SUPPLIER);
        assertThat(failure.message())
                .isEqualTo("the supplier of state machines threw java.lang.IllegalStateException: supplier failed");
    }

    @Test
    @DisplayName("fails, and reports the seed, the failure, the options and how to repeat it")
    void reportsFailedSeeds() {
        SimulationReport report = simulationOf((instance, command) -> "I am " + instance)
                .describe(command -> "a command of " + command.length)
                .seeds(1, 5)
                .run();

        assertThat(report.failures()).extracting(SimulationFailure::seed).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThatThrownBy(report::assertPassed)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(
                        "5 of 5 seeds failed.\nseed 1: DIVERGENCE (S5): state machines diverge at index ")
                .hasMessageContaining("command a command of ")
                .hasMessageContaining("the cluster: 3 voters")
                .hasMessageContaining("Simulation.of(...).servers(3).describe(...).seeds(1, 1).run().assertPassed()")
                .hasMessageContaining("and 2 more: 4 DIVERGENCE, 5 DIVERGENCE");
        assertThat(report.trace(1)).contains("DIVERGENCE (S5)");
    }
}
