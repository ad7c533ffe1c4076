package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.RunResult;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("ClusterRunTest: A simulated cluster")
@Tag("long")
class ClusterRunTest {

    private static final int RUNS = 3;

    @Test
    @DisplayName("is deterministic for a given seed")
    void isDeterministic() {
        for (long seed = 1; seed <= 5; seed++) {
            RunResult first = new LibraryRun(seed).run();
            RunResult second = new LibraryRun(seed).run();

            assertThat(second.hash()).as("seed %d", seed).isEqualTo(first.hash());
        }
    }

    @Test
    @DisplayName("gives the same run when all invariants are checked after every event")
    void isTheSameWithAllChecks() {
        for (long seed = 1; seed <= 5; seed++) {
            RunResult fast = new LibraryRun(seed).run();
            RunResult checked = new LibraryRun(seed).checkingEveryEvent().run();

            assertThat(checked.violation()).as("seed %d", seed).isEmpty();
            assertThat(checked.hash()).as("seed %d", seed).isEqualTo(fast.hash());
        }
    }

    @Test
    @DisplayName("leaves no command's outcome unknown when there are no faults")
    void isStableWithoutFaults() {
        // Excludes forwarding: the run ends by stopping the leader, which leaves forwarded commands unresolved.
        List<Plan> plans = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> Plan.of(seed, 5)
                        .with(NetworkProfile.RELIABLE)
                        .with(Set.of())
                        .with(OperatorProfile.NONE))
                .filter(plan -> !plan.config().forwardProposals())
                .limit(5)
                .toList();
        for (Plan plan : plans) {
            RunResult result = new LibraryRun(plan).run();

            assertThat(result.violation()).as("seed %d", plan.seed()).isEmpty();
            assertThat(result.coverage().of(Counter.OPERATIONS_UNKNOWN))
                    .as("seed %d", plan.seed())
                    .isZero();
            assertThat(result.scheduledFaults()).isZero();
            assertThat(result.committed()).isGreaterThan(100);
        }
    }

    @Test
    @DisplayName("survives with seven voters, more than any generated plan starts with")
    void survivesWithSevenVoters() {
        for (long seed = 1; seed <= 6; seed++) {
            RunResult result = new LibraryRun(Plan.of(seed, 7)).run();

            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(result.committed()).as("seed %d", seed).isPositive();
        }
    }

    static Stream<Fault> faultsOfPlainNodes() {
        return Stream.of(Fault.values()).filter(fault -> !fault.needsPolicy());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faultsOfPlainNodes")
    @DisplayName("survives every kind of fault, one at a time")
    void survivesEachFault(Fault fault) {
        Coverage coverage = new Coverage();
        int scheduledFaults = 0;
        for (long seed = 1; seed <= RUNS; seed++) {
            Plan plan = Plan.of(seed, 5).with(EnumSet.of(fault));

            RunResult result = new LibraryRun(plan).run();

            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            coverage.add(result.coverage());
            scheduledFaults += result.scheduledFaults();
        }
        assertThat(scheduledFaults).isPositive();
        assertThat(coverage.of(Counter.LIVENESS_RUN)).isEqualTo(RUNS);
    }
}
