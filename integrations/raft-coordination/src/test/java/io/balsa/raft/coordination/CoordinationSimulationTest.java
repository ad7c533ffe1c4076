package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Observer.Seen;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.SimulationReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs real coordinators against simulated clusters. {@link Observer} lists the invariants. */
class CoordinationSimulationTest {

    private final Map<Seen, LongAdder> totals = new EnumMap<>(Seen.class);
    private final Simulation<CoordinationStateMachine> simulation = Simulation.of(CoordinationStateMachine::new)
            .commands(random -> anyOperation(random).encode())
            .describe(command -> Operation.decode(ByteBuffer.wrap(command)).toString())
            .state(CoordinationSimulationTest::stateOf)
            .clients(run -> CoordinationRun.start(run, totals));

    CoordinationSimulationTest() {
        EnumSet.allOf(Seen.class).forEach(seen -> totals.put(seen, new LongAdder()));
    }

    @Test
    @Tag("long")
    void aFewSeedsPass() {
        simulation.seeds(1, 4).run().assertPassed();

        assertEverythingWasReached(4);
    }

    @Test
    @Tag("long")
    void aWaiterLearnsOfItsLockWhileOtherWatchesTakeEverySlot() {
        simulation.seeds(2612270832L, 1).run().assertPassed();
    }

    /** The mutants name this test, which stops at the first seed that fails. */
    @Test
    @Tag("soak")
    void fixedSeedsPass() {
        simulation.seeds(1, 30).eachSeed().forEach(seed -> seed.run().assertPassed());
    }

    @Test
    @Tag("soak")
    void aSeedRepeatsItsRun() {
        assertThat(simulation.trace(1)).isEqualTo(simulation.trace(1));
    }

    @Test
    @Tag("soak")
    void manySeedsPass() {
        int seeds = Integer.getInteger("coordination.seeds", 100);

        SimulationReport report = simulation
                .seeds(Long.getLong("coordination.from", 1000), seeds)
                .threads(Integer.getInteger(
                        "coordination.threads", Runtime.getRuntime().availableProcessors()))
                .run();

        System.out.println(report + "\n" + totals);
        report.assertPassed();
        assertEverythingWasReached(seeds);
    }

    private void assertEverythingWasReached(int seeds) {
        assertThat(EnumSet.complementOf(EnumSet.of(Seen.HISTORY_TOO_HARD)))
                .as(totals.toString())
                .allMatch(seen -> totals.get(seen).sum() >= seeds / 2);
        assertThat(totals.get(Seen.HISTORY_CHECKED).sum())
                .as(totals.toString())
                .isGreaterThanOrEqualTo(seeds * 9L / 10);
    }

    /** The built-in clients send commands in any order, on leases, keys and locks of their own. */
    private static Operation anyOperation(RandomGenerator random) {
        long lease = 1L + random.nextInt(3);
        long number = 1L + random.nextInt(20);
        String name = "other/" + random.nextInt(3);
        List<Operation> choices = List.of(
                new Operation.Grant(lease, 500 + random.nextInt(1000)),
                new Operation.Renew(lease),
                new Operation.Revoke(1),
                new Operation.Put(name, "v" + number, lease - 1, random.nextInt(2) - 1L),
                new Operation.Delete(name, Operation.ANY_REVISION),
                new Operation.Acquire(lease, number, name, ""),
                new Operation.Release(lease, number));
        return choices.get(random.nextInt(choices.size()));
    }

    private static byte[] stateOf(CoordinationStateMachine machine) {
        try {
            return CoordinationStateMachineTest.bytesOf(machine.snapshot().orElseThrow());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
