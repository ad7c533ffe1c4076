package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deployments of a user's new state machine over an old one. */
@Tag("long")
class SimulationUpgradeTest {

    private static final Simulation<Tickets.Second> TICKETS = tickets(Tickets.Second::new)
            .queries(random -> machine -> machine.read("1"))
            .state(machine -> machine.read("2"));
    private static final Simulation<DecayingSum> SUMS =
            Simulation.of(DecayingSum::new).upgradeFrom(Sum::new, 1, 2).state(machine -> machine.sum);

    @Test
    void aCorrectApplicationIsUpgradedRolledBackAndActivated() {
        assertThat(TICKETS.servers(3).trace(1))
                .containsSubsequence(
                        "with the old build",
                        "upgrades server",
                        "rolls back server",
                        "upgrades server",
                        "changes to application level 2",
                        "nothing was found")
                .contains("it needs application level 2")
                .containsPattern("cancel .* is acknowledged")
                .containsPattern("is restored to .* at application level 2");
    }

    @Test
    @Tag("soak")
    void aPlainStateMachineMayGainLogTimeAndASnapshotFormatWithItsLevel() {
        SUMS.seeds(1, 2).run().assertPassed();
    }

    @Test
    @Tag("soak")
    void aDeploymentMayStartAtALaterLevelAndNeedNotAddOne() {
        TICKETS.upgradeFrom(Tickets.Second::new, 2, 4).seeds(1, 1).run().assertPassed();
        TICKETS.upgradeFrom(Tickets.Second::new, 2, 2).seeds(2, 1).run().assertPassed();
    }

    @Test
    @Tag("soak")
    void correctApplicationsPassTheDefaultSeeds() {
        TICKETS.run().assertPassed();
        SUMS.run().assertPassed();
    }

    @Test
    void withoutADeploymentOrANewCommandEveryCallSeesLevelOne() {
        Simulation.of(Tickets.Second::new)
                .commands(random -> ("issue " + random.nextInt(6)).getBytes(StandardCharsets.UTF_8))
                .queries(
                        random -> machine -> assertThat(machine.level()).isOne().actual())
                .state(machine -> assertThat(machine.level()).isOne().actual())
                .seeds(1, 1)
                .run()
                .assertPassed();
    }

    @Test
    void anEarlyCommandIsFound() {
        SimulationFailure failure = firstFailure(tickets(() -> new Tickets.Second() {
            @Override
            protected void check(String command) {}
        }));

        assertThat(failure.kind()).isEqualTo(Kind.DIVERGENCE);
        assertThat(failure.message()).contains("cancel", "the old build threw", "ApplicationLevel.require(2)");
        assertThat(failure.toRepeat()).contains(".upgradeFrom(..., 1, 2)");
    }

    @Test
    void aCommandThatNoActivationLetsInIsFound() {
        SimulationFailure tooHigh = firstFailure(tickets(() -> new Tickets.Second() {
            @Override
            protected void check(String command) {
                ApplicationLevel.require(command.startsWith("cancel ") ? 3 : 1);
            }
        }));
        SimulationFailure asking = firstFailure(tickets(() -> new Tickets.Second() {
            @Override
            protected void check(String command) {
                if (command.startsWith("cancel ") && level() < 2) {
                    throw new IllegalArgumentException("too early");
                }
            }
        }));

        assertThat(tooHigh.message()).contains("requires application level 3", "only level 2");
        assertThat(asking.message()).contains("validator calls ApplicationLevel.current()");
    }

    @Test
    void aLevelThatSnapshotsForgetIsFound() {
        Supplier<Sum> forgetful = () -> new Sum() {
            private int level = 1;

            @Override
            public void levelChanged(int from, int to) {
                level = to;
            }

            @Override
            public byte[] apply(Command command) {
                sum += level - 1;
                return super.apply(command);
            }
        };

        SimulationFailure failure = firstFailure(Simulation.of(forgetful).upgradeFrom(Sum::new, 1, 2));

        assertThat(failure.kind()).isEqualTo(Kind.SNAPSHOT);
        assertThat(failure.message())
                .contains("read ApplicationLevel.current() instead of keeping the level in a field");
    }

    @Test
    void aSnapshotThatTheOldBuildCannotReadIsFound() {
        Simulation<Tickets.Second> simulation = tickets(() -> new Tickets.Second() {
            @Override
            protected Long execute(String command) {
                notes.put("last command", now());
                return super.execute(command);
            }
        });

        // Some seeds first find that the old build's snapshots lack the row.
        assertThat(simulation
                        .eachSeed()
                        .flatMap(seed -> seed.run().failures().stream())
                        .map(SimulationFailure::message)
                        .filter(message -> message.startsWith("the old build cannot restore"))
                        .findFirst()
                        .orElseThrow())
                .contains("While ApplicationLevel.current() is below 2", "leave new fields and tables empty");
    }

    @Test
    @Tag("soak")
    void aSnapshotThatTheNewBuildCannotReadIsFound() {
        Supplier<DecayingSum> onlyNewFormat = () -> new DecayingSum() {
            @Override
            boolean hasNewFormat() {
                return true;
            }
        };

        SimulationFailure failure = firstFailure(Simulation.of(onlyNewFormat).upgradeFrom(Sum::new, 1, 2));

        assertThat(failure.message()).contains("the new build cannot restore", "Keep reading the old format");
    }

    @Test
    void aDeadlineThatTheOldBuildLacksIsFound() {
        Supplier<DecayingSum> early = () -> new DecayingSum() {
            @Override
            public long nextDeadline() {
                return 1_000_000;
            }
        };

        SimulationFailure failure = firstFailure(Simulation.of(early).upgradeFrom(Sum::new, 1, 2));

        assertThat(failure.message()).contains("the next deadline", "branch on ApplicationLevel.current()");
    }

    @Test
    @Tag("soak")
    void aMigrationThatThrowsIsTheApplicationsFault() {
        SimulationFailure failure = firstFailure(tickets(() -> new Tickets.Second() {
            @Override
            public void levelChanged(int from, int to) {
                throw new IllegalStateException("no migration");
            }
        }));

        assertThat(failure.kind()).isEqualTo(Kind.EXCEPTION);
        assertThat(failure.command()).contains("levelChanged(1, 2)");
    }

    @Test
    void levelsThatFallOrStartBelowOneAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> SUMS.upgradeFrom(Sum::new, 2, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> SUMS.upgradeFrom(Sum::new, 0, 1));
    }

    private static Simulation<Tickets.Second> tickets(Supplier<Tickets.Second> machines) {
        return Simulation.of(machines).upgradeFrom(Tickets.First::new, 1, 2).commands(Tickets::command);
    }

    private static SimulationFailure firstFailure(Simulation<?> simulation) {
        return simulation
                .eachSeed()
                .flatMap(seed -> seed.run().failures().stream())
                .findFirst()
                .orElseThrow();
    }

    private static class Sum implements StateMachine {
        long sum;

        Sum() {
            assertThatIllegalStateException().isThrownBy(ApplicationLevel::current);
        }

        @Override
        public byte[] apply(Command command) {
            sum += command.size();
            return new byte[] {(byte) sum};
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            long captured = sum;
            return Optional.of(out -> new DataOutputStream(out).writeLong(captured));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }
    }

    /** From level 2, it halves the sum after each pause. */
    private static class DecayingSum extends Sum implements TimedStateMachine {
        private long deadline = NO_DEADLINE;

        boolean hasNewFormat() {
            return ApplicationLevel.current() >= 2;
        }

        @Override
        public byte[] apply(Command command) {
            deadline = ApplicationLevel.current() >= 2 ? command.time() + 100 : NO_DEADLINE;
            return super.apply(command);
        }

        @Override
        public long nextDeadline() {
            return deadline;
        }

        @Override
        public void advance(long now) {
            if (deadline <= now) {
                sum /= 2;
                deadline = NO_DEADLINE;
            }
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            long captured = deadline;
            return super.snapshot().map(writer -> out -> {
                writer.writeTo(out);
                if (hasNewFormat()) {
                    new DataOutputStream(out).writeLong(captured);
                }
            });
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            deadline = hasNewFormat() ? new DataInputStream(in).readLong() : NO_DEADLINE;
        }
    }
}
