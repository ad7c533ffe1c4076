package io.balsa.raft.remote.healthy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.healthy.HealthyRun.Rule;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without faults, a cluster serves random workloads about as well as a plain queue. {@code scripts/soak healthy} tries fresh seeds. */
class HealthyWorkloadsTest {

    private static final Set<Rule> RULES = EnumSet.allOf(Rule.class);

    @Test
    void aSeedPassesAndRepeatsExactly() {
        HealthyRun first = new HealthyRun(16);
        HealthyRun second = new HealthyRun(16);

        assertThat(first.run(RULES)).isEmpty();
        assertThat(second.run(RULES)).isEmpty();
        assertThat(second.hash()).isEqualTo(first.hash());
    }

    /** Each mutant that names this test fails one of these seeds. */
    @Test
    @Tag("long")
    void fixedSeedsPass() {
        assertThat(violations(LongStream.of(7, 9, 23, 83, 116, 249))).isEmpty();
    }

    /**
     * A long batch that a stream reads, the removal of a leader with remote clients, transactions that span a monitor's periods,
     * batches that shrink slowly on a crowded host, and a size probe under overload.
     */
    @Test
    @Tag("long")
    void seedsThatOnceFailedPass() {
        assertThat(violations(LongStream.of(
                        740001828, 740001214, 800001405, 900000336, 910000202, 920000264, 950000506, 970000794,
                        970000817)))
                .isEmpty();
    }

    /**
     * A slow leader's successor that inherits its queue, batches whose fixed cost leaves a window of two commands, and a slow leader whose
     * successor meets a command of over five seconds.
     */
    @ParameterizedTest
    @ValueSource(longs = {920000868, 1200000476, 1400000020})
    @Tag("long")
    void workloadsThatDependedOnTheirTimingPassUnderSeveral(long seed) {
        assertThat(timings(seed)).allSatisfy(run -> assertThat(run.run(RULES)).isEmpty());
    }

    /**
     * Seven remote clients keep a database with uneven commits busy. A refused command loses its place (ADR 125), and each pass through
     * the queue takes about four seconds, so this workload breaks {@link Rule#LATENCY} under most timings.
     */
    @Test
    @Tag("long")
    void refusedRemoteCommandsEndWithinHalfOfTheirTimeout() {
        assertThat(timings(920000944)).allSatisfy(run -> {
            assertThat(run.run(EnumSet.complementOf(EnumSet.of(Rule.LATENCY)))).isEmpty();
            assertThat(run.slowestRequestNanos()).isLessThan(Traffic.REMOTE_TIMEOUT_NANOS / 2);
        });
    }

    /**
     * Refusals that callers hardly notice, a backlog that makes the forwarding followers unready, a database that pauses for an
     * activation, a long command on a removed leader, a follower's refusals, and long commands on a host.
     */
    @Test
    @Tag("long")
    void remoteAndForwardedCommandsKeepTheirPlace() {
        assertThat(violations(LongStream.of(760000959, 740001441, 760001085, 780001059, 810000430, 810000875)))
                .isEmpty();
    }

    /** Commits that are erratic from the start, turn erratic, grow in an import, level off, and level off late. */
    @Test
    @Tag("long")
    void slowCommitsStayWithinTheirBounds() {
        assertThat(violations(LongStream.of(55, 88, 99, 187, 198))).isEmpty();
    }

    @Test
    @Tag("soak")
    void manySeedsPass() {
        long from = Long.getLong("healthy.from", 1);

        assertThat(violations(LongStream.range(from, from + Long.getLong("healthy.seeds", 200))))
                .isEmpty();
    }

    private static Stream<HealthyRun> timings(long seed) {
        return IntStream.range(0, 3).mapToObj(timing -> new HealthyRun(Workload.of(seed), timing));
    }

    private static List<String> violations(LongStream seeds) {
        return seeds.mapToObj(HealthyRun::new)
                .flatMap(run -> run.run(RULES).stream())
                .limit(10)
                .toList();
    }
}
