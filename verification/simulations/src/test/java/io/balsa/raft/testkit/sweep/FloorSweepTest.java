package io.balsa.raft.testkit.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.OversizeCounter;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.RunResult;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("FloorSweepTest: A sweep that must reach its floors")
class FloorSweepTest {

    private static final Sweep.Request SEEDS_0_TO_99 = new Sweep.Request(0, 100, 2);
    private static final OversizeCounter RARE = OversizeCounter.RECEIVED_ON_FULL_DISKS;
    private static final RunResult TEMPLATE = new LibraryRun(1).run();

    @Test
    @DisplayName("runs no further seed if the requested seeds reach them")
    void runsOnlyTheRequest() {
        SweepResult result = sweep(seed -> run(/* hasRareEvent= */ true));

        assertThat(result.verdict()).isEqualTo(Verdict.PASSED);
        assertThat(result.further().seeds()).isZero();
    }

    @Test
    @DisplayName("passes as soon as further seeds have reached a missed floor")
    void reachesAFloorLater() {
        SweepResult result = sweep(seed -> run(seed < 11 || seed == 130));

        assertThat(result.coverage().of(RARE)).isEqualTo(RARE.floorFor(100) - 1);
        assertThat(result.verdict()).isEqualTo(Verdict.PASSED);
        assertThat(result.further().seeds()).isEqualTo(50);
    }

    @Test
    @DisplayName("misses an unreachable floor after twice as many further seeds")
    void missesAnUnreachableFloor() {
        SweepResult result = sweep(seed -> run(/* hasRareEvent= */ false));

        assertThat(result.verdict()).isEqualTo(Verdict.LOW_COVERAGE);
        assertThat(result.shortfalls()).containsExactly(RARE.label() + ": 0, but should be at least 12");
        assertThat(result.further().seeds()).isEqualTo(200);
    }

    @Test
    @DisplayName("fails at a violation in a further seed")
    void failsAtAFurtherViolation() {
        SweepResult result = sweep(seed -> seed == 110
                ? with(new Coverage(), Optional.of(new Violation("S1", "injected")))
                : run(/* hasRareEvent= */ false));

        assertThat(result.verdict()).isEqualTo(Verdict.VIOLATION);
        assertThat(result.further().seeds()).isEqualTo(25);
    }

    @Test
    @DisplayName("does not run further seeds against a ceiling")
    void keepsAMissedCeiling() {
        Counter ceiling = Stream.of(Counter.values())
                .filter(Counter::isCeiling)
                .findFirst()
                .orElseThrow();

        SweepResult result = sweep(seed -> {
            RunResult run = run(/* hasRareEvent= */ true);
            run.coverage().count(ceiling, ceiling.boundFor(100));
            return run;
        });

        assertThat(result.verdict()).isEqualTo(Verdict.LOW_COVERAGE);
        assertThat(result.further().seeds()).isZero();
    }

    private static SweepResult sweep(Sweep.Engine engine) {
        return FloorSweep.run(SEEDS_0_TO_99, engine, new Sweep.Listener() {});
    }

    /** An oversized run with enough of every event, except perhaps the rare event. */
    private static RunResult run(boolean hasRareEvent) {
        Coverage coverage = new Coverage();
        for (OversizeCounter counter : OversizeCounter.values()) {
            if (counter != RARE || hasRareEvent) {
                for (long counted = 0; 100 * counted < counter.floorFor(100); counted++) {
                    coverage.count(counter);
                }
            }
        }
        return with(coverage, Optional.empty());
    }

    private static RunResult with(Coverage coverage, Optional<Violation> violation) {
        return new RunResult(
                TEMPLATE.plan(),
                TEMPLATE.hash(),
                TEMPLATE.events(),
                TEMPLATE.simulatedNanos(),
                TEMPLATE.committed(),
                TEMPLATE.scheduledFaults(),
                TEMPLATE.crashes(),
                TEMPLATE.outcomes(),
                coverage,
                violation);
    }
}
