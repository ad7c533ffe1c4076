package io.balsa.raft.testkit.shrink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.world.RunResult;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("ScenarioTest: A scenario")
@Tag("long")
class ScenarioTest {

    @Tag("soak")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @DisplayName("replays the run that it recorded, event by event")
    void replaysTheRecordedRun(long seed) {
        Shrinker.Recorded recorded = Shrinker.record(Plan.of(seed), new RegisterWorkload(Plan.of(seed)));

        Scenario read = ScenarioText.read(ScenarioText.write(recorded.scenario(), "seed " + seed));
        RunResult again = read.run(RegisterWorkload::new, Optional.empty());

        assertThat(again.hash()).isEqualTo(recorded.result().hash());
        assertThat(again.hash()).isEqualTo(new LibraryRun(seed).run().hash());
    }

    @Test
    @DisplayName("replays its listed message delays, losses and duplicates under a different network profile")
    void listedFatesOverrideTheNetworkProfile() {
        // Snapshot chunks are redelivered only on a network that duplicates messages, so both profiles must duplicate.
        Plan plan = IntStream.iterate(4, seed -> seed + 1)
                .mapToObj(seed -> Plan.of(seed))
                .filter(candidate -> candidate.networkProfile().duplication() > 0)
                .findFirst()
                .orElseThrow();
        Shrinker.Recorded recorded = Shrinker.record(plan, new RegisterWorkload(plan));
        NetworkProfile drawn = recorded.scenario().plan().networkProfile();
        NetworkProfile other = new NetworkProfile(
                /* minDelayNanos= */ 1,
                /* maxDelayNanos= */ 2,
                drawn.inOrder(),
                /* loss= */ 0.5,
                /* duplication= */ 0.5,
                /* lateness= */ 0.5,
                /* staleness= */ 0.5);

        Scenario scenario = recorded.scenario().with(recorded.scenario().plan().with(other));

        assertThat(scenario.run(RegisterWorkload::new, Optional.empty()).hash())
                .isEqualTo(recorded.result().hash());
    }

    @Test
    @DisplayName("keeps the operator's actions")
    void keepsAdminActions() {
        Plan plan = Plan.of(1, 3)
                .with(new OperatorProfile(2, EnumSet.range(ActionKind.ADD_LEARNER, ActionKind.ILLEGAL), 200_000_000L));
        Shrinker.Recorded recorded = Shrinker.record(plan, new RegisterWorkload(plan));

        Scenario read = ScenarioText.read(ScenarioText.write(recorded.scenario(), "with an operator"));

        assertThat(read.adminActions())
                .hasSizeGreaterThan(20)
                .isEqualTo(recorded.scenario().adminActions());
        assertThat(read.run(RegisterWorkload::new, Optional.empty()).hash())
                .isEqualTo(recorded.result().hash());
    }

    @Test
    @DisplayName("keeps every option of its plan when it is written and read")
    void keepsOptions() {
        for (long seed = 0; seed < 200; seed++) {
            Options options = Options.of(Plan.of(seed));

            assertThat(Options.of(options.plan()).values()).isEqualTo(options.values());
            assertThat(options.plan().toString()).isEqualTo(Plan.of(seed).toString());
        }
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "strike at noon",
                "colour = blue",
                "chaos = long",
                "faults = EARTHQUAKE",
                "acts = DANCE",
                "errand 1 at 2 REMOVE of leader chance 3",
                "step 1.2 after 0.1 at 1",
                "fate 1->2 Gossip 3 lost",
                "once upon a time"
            })
    @DisplayName("with an invalid line is rejected, naming the line")
    void rejectsInvalidText(String line) {
        assertThatThrownBy(() -> ScenarioText.read("seed = 1\n" + line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 2")
                .hasMessageContaining(line);
    }

    @Test
    @DisplayName("is minimized to the necessary parts")
    void deltaDebuggingFindsTheParts() {
        Draws draws = new Draws(1);
        for (int round = 0; round < 50; round++) {
            List<Integer> all = IntStream.range(0, 100).boxed().toList();
            List<Integer> needed = List.of(draws.nextInt(50), 50 + draws.nextInt(50));

            assertThat(DeltaDebugging.minimize(all, some -> some.containsAll(needed)))
                    .containsExactlyElementsOf(needed);
        }
    }
}
