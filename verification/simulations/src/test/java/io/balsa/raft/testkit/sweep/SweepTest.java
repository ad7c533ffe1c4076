package io.balsa.raft.testkit.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SweepTest: A sweep")
class SweepTest {

    /** Enough to keep two cores busy for a few minutes. */
    private static final long SEEDS = Long.getLong("sweep.seeds", 1_500);

    /** Enough to catch frequent failures, but too few for the coverage floors. */
    private static final long MORE_SEEDS = 50;

    private static final long FEW_SEEDS = 3;

    private static final long FROM = Long.getLong("sweep.from", 1);

    private static final Sweep.Listener NO_LISTENER = new Sweep.Listener() {};

    @Test
    @DisplayName("of a few fixed seeds finds no violation")
    void passesWithAFewSeeds() {
        assertThat(sweep(FEW_SEEDS).failures()).as("-Dsweep.from=%d", FROM).isEmpty();
    }

    @Tag("long")
    @Test
    @DisplayName("of more fixed seeds finds no violation")
    void passesWithMoreSeeds() {
        assertThat(sweep(MORE_SEEDS).failures()).as("-Dsweep.from=%d", FROM).isEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {333_754_555_460L, 1_000_677_221_671_760L})
    @DisplayName("counts a store that the first entry names, even after it is wiped")
    void countsTheStoresOfTheFirstEntry(long seed) {
        assertThat(new LibraryRun(seed).run().violation()).isEmpty();
    }

    @Tag("soak")
    @Test
    @DisplayName("of the fixed seeds that CI has no time for finds no violation")
    void passesWithFurtherFixedSeeds() {
        Sweep.Request request = new Sweep.Request(MORE_SEEDS + 1, 70, 2);

        assertThat(new Sweep(request, NO_LISTENER).run().failures()).isEmpty();
    }

    @Tag("soak")
    @Test
    @DisplayName("of many seeds finds no violation and meets the coverage floors")
    void meetsTheFloorsWithManySeeds() {
        SweepResult result = FloorSweep.run(request(SEEDS), seed -> new LibraryRun(seed).run(), NO_LISTENER);

        System.out.println(result.coverage().table(result.seeds()));
        System.out.println(result.summary());
        assertThat(result.failures())
                .map(failure -> "seed " + failure.seed() + ": " + failure.violation())
                .as("-Dsweep.from=%d", FROM)
                .isEmpty();
        assertThat(result.shortfalls()).as("-Dsweep.from=%d", FROM).isEmpty();
        assertThat(result.verdict()).isEqualTo(Verdict.PASSED);
    }

    @Tag("soak")
    @Test
    @DisplayName("gives the same result on one thread and on three, in seed order")
    void doesNotDependOnThreads() {
        List<String> oneThread = new ArrayList<>();
        List<String> threeThreads = new ArrayList<>();

        SweepResult one = new Sweep(new Sweep.Request(100, 12, 1), everyFifthFails(), recordingInto(oneThread)).run();
        SweepResult three =
                new Sweep(new Sweep.Request(100, 12, 3), everyFifthFails(), recordingInto(threeThreads)).run();

        assertThat(three.volume()).isEqualTo(one.volume());
        assertThat(three.coverage().line()).isEqualTo(one.coverage().line());
        assertThat(three.failures()).extracting(Failure::seed).containsExactly(100L, 105L, 110L);
        assertThat(threeThreads).isEqualTo(oneThread).hasSize(15);
    }

    @Tag("long")
    @Test
    @DisplayName("continues after a failure, and reports a violation")
    void keepsFailures() {
        SweepResult result = new Sweep(new Sweep.Request(101, 8, 2), everyFifthFails(), NO_LISTENER).run();

        assertThat(result.seeds()).isEqualTo(8);
        assertThat(result.failures()).extracting(Failure::seed).containsExactly(105L);
        assertThat(result.verdict()).isEqualTo(Verdict.VIOLATION);
        assertThat(result.summary()).endsWith("1 violations");
    }

    @Tag("long")
    @Test
    @DisplayName("that stops at the first failure ignores later seeds")
    void stopsAtTheFirstFailure() {
        Sweep.Request request = new Sweep.Request(
                /* from= */ 101,
                /* count= */ 50,
                /* threads= */ 3,
                /* stopAtFirst= */ true,
                /* timeLimitNanos= */ Long.MAX_VALUE);

        SweepResult result = new Sweep(request, everyFifthFails(), NO_LISTENER).run();

        assertThat(result.seeds()).isEqualTo(5);
        assertThat(result.failures()).extracting(Failure::seed).containsExactly(105L);
    }

    @Test
    @DisplayName("detects a seed whose run is not deterministic")
    @Tag("long")
    void detectsNondeterminism() {
        AtomicLong nextSeed = new AtomicLong();

        SweepResult result = new Sweep(
                        new Sweep.Request(1, 1, 1),
                        seed -> new LibraryRun(nextSeed.incrementAndGet()).run(),
                        NO_LISTENER)
                .run();

        assertThat(result.failures()).hasSize(1);
        assertThat(result.failures().get(0).violation().invariant()).isEqualTo("A2");
    }

    @Test
    @DisplayName("reports an exception that escapes from a run as a violation")
    void reportsEscapedExceptions() {
        SweepResult result = new Sweep(
                        new Sweep.Request(1, 2, 1),
                        seed -> {
                            throw new IllegalStateException("unexpected");
                        },
                        NO_LISTENER)
                .run();

        assertThat(result.failures()).extracting(Failure::seed).containsExactly(1L, 2L);
        assertThat(result.failures().get(0).violation()).hasMessageContaining("unexpected");
    }

    @Test
    @DisplayName("does not pass if its coverage is too low, even without violations")
    @Tag("long")
    void reportsLowCoverage() {
        RunResult repeatedRun = new LibraryRun(1).run();

        SweepResult result = new Sweep(new Sweep.Request(1, 150, 1), seed -> repeatedRun, NO_LISTENER).run();

        assertThat(result.verdict()).isEqualTo(Verdict.LOW_COVERAGE);
        assertThat(result.shortfalls()).isNotEmpty();
    }

    @Test
    @DisplayName("starts no run after its time limit")
    void stopsAtTheTimeLimit() {
        SweepResult result = new Sweep(
                        new Sweep.Request(
                                /* from= */ 1,
                                /* count= */ 1_000_000,
                                /* threads= */ 2,
                                /* stopAtFirst= */ false,
                                /* timeLimitNanos= */ 1),
                        NO_LISTENER)
                .run();

        assertThat(result.seeds()).isLessThan(3);
        if (result.seeds() == 0) {
            assertThat(result.verdict()).isEqualTo(Verdict.LOW_COVERAGE);
        }
    }

    @Test
    @DisplayName("without seeds is rejected")
    void needsSeeds() {
        assertThatThrownBy(() -> new Sweep.Request(1, 0, 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Sweep.Request(
                        /* from= */ 1,
                        /* count= */ 1,
                        /* threads= */ 1,
                        /* stopAtFirst= */ false,
                        /* timeLimitNanos= */ 0))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static SweepResult sweep(long seeds) {
        return new Sweep(request(seeds), NO_LISTENER).run();
    }

    private static Sweep.Request request(long seeds) {
        System.out.printf("-Dsweep.from=%d -Dsweep.seeds=%d%n", FROM, seeds);
        return new Sweep.Request(FROM, seeds, Runtime.getRuntime().availableProcessors());
    }

    private static Sweep.Engine everyFifthFails() {
        return seed -> {
            RunResult result = new LibraryRun(seed).run();
            return seed % 5 != 0 ? result : failed(result);
        };
    }

    private static RunResult failed(RunResult result) {
        return new RunResult(
                result.plan(),
                result.hash(),
                result.events(),
                result.simulatedNanos(),
                result.committed(),
                result.scheduledFaults(),
                result.crashes(),
                result.outcomes(),
                result.coverage(),
                Optional.of(new Violation("S1", "injected")));
    }

    private static Sweep.Listener recordingInto(List<String> reported) {
        return new Sweep.Listener() {
            @Override
            public void onRun(RunResult result) {
                reported.add("run " + result.plan().seed());
            }

            @Override
            public void onFailure(Failure failure) {
                reported.add("failure " + failure.seed());
            }
        };
    }
}
