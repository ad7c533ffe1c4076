package io.balsa.raft.testkit.throwing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.world.Trace;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The invariants are J1 to J6 in {@code docs/internals/invariants.md}. */
@DisplayName("ThrowingRunTest: Builds that throw")
class ThrowingRunTest {

    private static final long FROM = Long.getLong("throwing.from", 1);
    private static final int SEEDS = Integer.getInteger("throwing.seeds", 2000);

    @Tag("long")
    @Test
    @DisplayName("get verdicts on nodes and on hosts, and a seed repeats its run")
    void fixedSeeds() {
        assertThat(sweep(1, 4, seed -> ThrowingRun.onNodes(seed, Optional.empty())))
                .containsKey(Sighting.VERDICT);
        assertThat(sweep(1, 4, seed -> ThrowingRun.onHosts(seed, Optional.empty())))
                .containsKey(Sighting.VERDICT);
        assertThat(ThrowingRun.onNodes(1, Optional.empty())).isEqualTo(ThrowingRun.onNodes(1, Optional.empty()));
    }

    @Tag("long")
    @Test
    @DisplayName("survive each scripted race")
    void scripts() {
        assertThat(sweep(1, Script.values().length, seed -> ThrowingRun.scripted(seed, Optional.empty())))
                .containsKeys(Sighting.CONTRADICTION, Sighting.STUCK_NODE, Sighting.VERDICT, Sighting.RESIGNATION);
    }

    @Tag("long")
    @Test
    @DisplayName("get a verdict although a former leader waits for the paused leader's snapshot")
    void formerLeaderWithoutSnapshotVouches() {
        assertThat(ThrowingRun.onNodes(7_102_128, Optional.empty()).violation()).isEmpty();
    }

    @Tag("soak")
    @Test
    @DisplayName("survive the scripted races with many kinds of state")
    void manyScripts() {
        assertThat(sweep(FROM, Math.ceilDiv(SEEDS, 4), seed -> ThrowingRun.scripted(seed, trace())))
                .isNotEmpty();
    }

    @Tag("soak")
    @Test
    @DisplayName("break no invariant on nodes")
    void nodes() {
        assertReachesFloors(SEEDS, seed -> ThrowingRun.onNodes(seed, trace()));
    }

    @Tag("soak")
    @Test
    @DisplayName("break no invariant on hosts")
    void hosts() {
        assertReachesFloors(Math.ceilDiv(SEEDS, 4), seed -> ThrowingRun.onHosts(seed, trace()));
    }

    /** A single seed is traced. */
    private static Optional<Trace> trace() {
        return SEEDS == 1
                ? Optional.of((nanos, actor, what) -> System.out.println(Trace.line(nanos, actor, what)))
                : Optional.empty();
    }

    private static void assertReachesFloors(int count, LongFunction<ThrowingRun.Result> run) {
        Map<Sighting, Integer> seeds = sweep(FROM, count, run);

        System.out.println(count + " seeds from " + FROM + ": " + seeds);
        assertThat(Sighting.values())
                .allSatisfy(sighting -> assertThat(seeds.getOrDefault(sighting, 0))
                        .as("seeds with %s", sighting)
                        .isGreaterThanOrEqualTo(sighting.floor(count)));
    }

    /** Returns the number of seeds that had each sighting. */
    private static Map<Sighting, Integer> sweep(long from, int count, LongFunction<ThrowingRun.Result> run) {
        Map<Sighting, Integer> seeds = new TreeMap<>();
        for (long seed = from; seed < from + count; seed++) {
            ThrowingRun.Result result = run.apply(seed);
            if (result.violation().isPresent()) {
                throw new AssertionError(
                        "seed " + seed + " fails", result.violation().get());
            }
            result.sightings().forEach(sighting -> seeds.merge(sighting, 1, Integer::sum));
        }
        return seeds;
    }
}
