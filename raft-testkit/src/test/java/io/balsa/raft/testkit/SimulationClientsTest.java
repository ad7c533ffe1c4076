package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@DisplayName("SimulationClientsTest: A simulation with the application's own clients")
class SimulationClientsTest {

    private static final Duration LEASE = Duration.ofSeconds(1);

    /** The part of the lease that the guarantee of log time covers, with the default bound on drift. */
    private static final Duration VALIDITY = Duration.ofMillis(890);

    /** Takes one lease after another, and remembers until when it trusts each. */
    private static final class Holder {

        private final ClientProcess process;
        private final boolean countsFromReply;
        private final List<Long> validUntilNanos = new ArrayList<>();

        Holder(ClientProcess process, boolean countsFromReply) {
            this.process = process;
            this.countsFromReply = countsFromReply;
        }

        void take(ClientRun run, int number) {
            long sentNanos = process.nanoTime();
            String name = "lease" + number;
            var _ = process.propose(Alarms.command(name, LEASE.toMillis())).thenRun(() -> {
                long endNanos = (countsFromReply ? process.nanoTime() : sentNanos) + VALIDITY.toNanos();
                validUntilNanos.add(endNanos);
                process.schedule(Duration.ofMillis(600), () -> check(run, name, endNanos));
            });
            process.schedule(Duration.ofMillis(200), () -> take(run, number + 1));
        }

        private void check(ClientRun run, String name, long endNanos) {
            var _ = process.read(ReadPolicy.LINEARIZABLE, name.getBytes(UTF_8)).thenAccept(answer -> {
                if (Arrays.equals(answer, Alarms.NOT_SET) && process.nanoTime() - endNanos < 0) {
                    run.fail(name + " has expired while its holder trusts it");
                }
            });
        }
    }

    private static Simulation<Alarms> simulation(int seeds, Consumer<ClientRun> setup) {
        return Alarms.withCommands(Simulation.of(Alarms::new)).seeds(1, seeds).clients(setup);
    }

    private static void assertClientFailure(SimulationReport report, String message) {
        assertThat(report.failures()).isNotEmpty().allSatisfy(failure -> {
            assertThat(failure.kind()).isEqualTo(Kind.CLIENT);
            assertThat(failure.message()).contains(message);
        });
    }

    @Test
    @DisplayName("passes if a lease counts from the request, and gives the same run each time")
    void correctLease() {
        List<Holder> holders = new ArrayList<>();
        Simulation<Alarms> simulation = simulation(2, run -> {
            Holder holder = new Holder(run.startProcess(), /* countsFromReply= */ false);
            holders.add(holder);
            holder.take(run, 0);
        });

        simulation.run().assertPassed();
        simulation.seeds(1, 1).run().assertPassed();

        assertThat(holders)
                .allSatisfy(holder -> assertThat(holder.validUntilNanos).isNotEmpty());
        assertThat(holders.get(2).validUntilNanos).isEqualTo(holders.get(0).validUntilNanos);
    }

    @Test
    @DisplayName("detects a lease that counts from the reply")
    void wrongLease() {
        Simulation<Alarms> simulation =
                simulation(3, run -> new Holder(run.startProcess(), /* countsFromReply= */ true).take(run, 0));

        assertClientFailure(simulation.run(), "has expired while its holder trusts it");
    }

    @Test
    @DisplayName("serves commands and watches after the faults, but runs no task of a killed process")
    void afterFaults() {
        List<byte[]> answers = new ArrayList<>();
        Simulation<Alarms> simulation = simulation(1, run -> {
            ClientProcess killed = run.startProcess();
            killed.schedule(LEASE, () -> run.fail("a killed process runs"));
            killed.kill();
            ClientProcess process = run.startProcess();
            run.afterFaults(() -> process.propose(Alarms.command("last", LEASE.toMillis()))
                    .thenCompose(set -> process.awaitChange("last".getBytes(UTF_8), Alarms.SET, Duration.ofSeconds(30)))
                    .thenAccept(answers::add));
        });

        simulation.run().assertPassed();

        assertThat(answers).containsExactly(Alarms.NOT_SET);
    }

    @Test
    @DisplayName("reports a check that never completes")
    void hangingCheck() {
        Simulation<Alarms> simulation = simulation(1, run -> run.afterFaults(CompletableFuture::new));

        assertClientFailure(simulation.run(), "did not complete within 60 s");
    }

    @Test
    @DisplayName("reports a task that throws")
    void throwingTask() {
        Simulation<Alarms> simulation = simulation(
                1,
                run -> run.startProcess().schedule(LEASE, () -> {
                    throw new IllegalStateException("broken client");
                }));

        assertClientFailure(simulation.run(), "broken client");
    }
}
