package io.balsa.raft.testkit.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.world.RunResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("ShrinkerTest: Shrinking")
@Tag("long")
class ShrinkerTest {

    private static final long SEED = 3;

    private static Plan failing() {
        return Plan.of(SEED, 3)
                .with(OperatorProfile.NONE)
                .with(Collections.unmodifiableSet(EnumSet.of(Fault.CRASH, Fault.RESTART, Fault.PAUSE, Fault.SPLIT)));
    }

    private static Shrinker shrinker(int runs, List<String> progress) {
        return new Shrinker(plan -> new MiscountingWorkload(), runs, () -> false, progress::add);
    }

    @Test
    @DisplayName("minimizes a failing run, which still fails for the same reason")
    void minimizes() {
        RunResult withoutFaults = new Scenario("", failing(), List.of(), List.of(), new TreeMap<>(), new TreeMap<>())
                .run(plan -> new MiscountingWorkload(), Optional.empty());
        assertThat(withoutFaults.violation()).as("without any fault").isEmpty();
        List<String> progress = new ArrayList<>();

        Shrinker.Shrunk shrunk = shrinker(2_000, progress).shrink(failing()).orElseThrow();

        assertThat(shrunk.complete()).isTrue();
        assertThat(shrunk.scenario().size()).as("%s", progress).isLessThanOrEqualTo(10);
        assertThat(shrunk.scenario().scheduledFaults())
                .extracting(scheduled -> scheduled.fault().isCrash())
                .contains(true);
        assertThat(progress).isNotEmpty();
        RunResult again = ScenarioText.read(ScenarioText.write(shrunk.scenario(), "small"))
                .run(plan -> new MiscountingWorkload(), Optional.empty());
        assertThat(again.hash()).isEqualTo(shrunk.result().hash());
        assertThat(again.violation().orElseThrow().invariant())
                .isEqualTo(shrunk.scenario().invariant());
    }

    @Tag("soak")
    @Test
    @DisplayName("gives the same scenario each time")
    void isDeterministic() {
        Scenario one =
                shrinker(60, new ArrayList<>()).shrink(failing()).orElseThrow().scenario();
        Scenario other =
                shrinker(60, new ArrayList<>()).shrink(failing()).orElseThrow().scenario();

        assertThat(ScenarioText.write(other, "")).isEqualTo(ScenarioText.write(one, ""));
    }

    @Test
    @DisplayName("returns a scenario that still fails when it reaches its limit on runs")
    void isBounded() {
        Shrinker.Shrunk shrunk =
                shrinker(5, new ArrayList<>()).shrink(failing()).orElseThrow();

        assertThat(shrunk.complete()).isFalse();
        assertThat(shrunk.runs()).isEqualTo(5);
        assertThat(shrunk.scenario()
                        .run(plan -> new MiscountingWorkload(), Optional.empty())
                        .violation())
                .isPresent();
    }

    @Test
    @DisplayName("finds nothing to do in a run that passes")
    void leavesPassingRunsAlone() {
        Shrinker shrinker = new Shrinker(RegisterWorkload::new, 5, () -> false, line -> {});

        assertThat(shrinker.shrink(Plan.of(SEED))).isEmpty();
    }
}
