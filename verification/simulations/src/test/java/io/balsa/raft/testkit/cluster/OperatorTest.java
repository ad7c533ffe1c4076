package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.RunResult;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("OperatorTest: The operator of a simulated cluster")
@Tag("long")
class OperatorTest {

    private static final int RUNS = 3;
    private static final long ACTION_INTERVAL_NANOS = 300_000_000L;

    private static Coverage runSeeds(Set<Fault> faults, Set<ActionKind> kinds) {
        return runSeeds(LongStream.rangeClosed(1, RUNS), faults, kinds);
    }

    private static Coverage runSeeds(LongStream seeds, Set<Fault> faults, Set<ActionKind> kinds) {
        Coverage coverage = new Coverage();
        for (long seed : seeds.toArray()) {
            Plan plan = Plan.of(seed, 3)
                    .with(NetworkProfile.RELIABLE)
                    .with(faults)
                    .with(new OperatorProfile(2, kinds, ACTION_INTERVAL_NANOS));

            RunResult result = new LibraryRun(plan).run();

            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            coverage.add(result.coverage());
        }
        assertThat(coverage.of(Counter.LIVENESS_INCONCLUSIVE)).isZero();
        return coverage;
    }

    static Set<ActionKind> actionsOnPlainNodes() {
        return EnumSet.range(ActionKind.ADD_LEARNER, ActionKind.ILLEGAL);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("actionsOnPlainNodes")
    @DisplayName("violates nothing with any kind of action when there are no faults")
    void violatesNothing(ActionKind kind) {
        Coverage coverage = runSeeds(Set.of(), EnumSet.of(kind));

        assertThat(coverage.of(Counter.LIVENESS_RUN)).isEqualTo(RUNS);
    }

    @ParameterizedTest(name = "{0} together with {1}: {2}")
    @CsvSource({
        "ADD_LEARNER, REMOVE, SIMPLE_CHANGES",
        "ADD_LEARNER, PROMOTE, LEARNERS_PROMOTED",
        "ADD_VOTER, DEMOTE, VOTERS_DEMOTED",
        "ADD_VOTER, REMOVE, LEADERS_REMOVED",
        "REPLACE, MOVE, JOINT_LEFT",
        "SEVERAL, PRIORITIZE, JOINT_ENTERED",
        "TRANSFER, SWITCH_SETTINGS, TRANSFERS",
        "SNAPSHOT, EXPORT, SNAPSHOTS_TAKEN",
    })
    @DisplayName("sends requests that take effect")
    void performsItsActions(ActionKind one, ActionKind other, Counter expected) {
        assertThat(runSeeds(Set.of(), EnumSet.of(one, other)).of(expected)).isPositive();
    }

    @Test
    @DisplayName("sends illegal requests, which are refused and have no effect")
    void illegalRequestsAreRefused() {
        // A leader that yields to a higher priority would count as a transfer too.
        LongStream seeds = LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> !Plan.of(seed, 3).config().transferToPreferred())
                .limit(RUNS);

        Coverage coverage = runSeeds(seeds, Set.of(), EnumSet.of(ActionKind.ILLEGAL));

        assertThat(coverage.of(Counter.TRANSFERS)).isZero();
    }

    @Test
    @DisplayName("works while disks are wiped, and the wiped servers are readmitted")
    void wipedServersRejoin() {
        Coverage coverage = runSeeds(EnumSet.of(Fault.WIPE), EnumSet.of(ActionKind.ADD_VOTER));

        assertThat(coverage.of(Counter.LEARNERS_PROMOTED)).isPositive();
    }

    @Test
    @DisplayName("is deterministic for a given seed")
    void isDeterministic() {
        for (long seed = 1; seed <= RUNS; seed++) {
            Plan plan = Plan.of(seed).with(new OperatorProfile(2, actionsOnPlainNodes(), ACTION_INTERVAL_NANOS));

            RunResult first = new LibraryRun(plan).run();

            assertThat(new LibraryRun(plan).run().hash()).as("seed %d", seed).isEqualTo(first.hash());
            assertThat(new LibraryRun(plan).checkingEveryEvent().run().hash())
                    .as("seed %d, checked after every event", seed)
                    .isEqualTo(first.hash());
        }
    }
}
