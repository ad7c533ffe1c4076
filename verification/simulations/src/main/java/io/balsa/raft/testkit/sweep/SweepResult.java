package io.balsa.raft.testkit.sweep;

import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.Floor;
import io.balsa.raft.testkit.coverage.Mark;
import io.balsa.raft.testkit.coverage.OversizeCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The result of a sweep. Apart from the wall and CPU times, it depends only on the seeds.
 *
 * @param seeds the number of seeds run
 * @param volume the totals over all runs
 * @param coverage the coverage counters
 * @param failures the failures, in seed order
 * @param wallNanos the elapsed time
 * @param cpuNanos the CPU time of the sweep's threads
 * @param further what further seeds added. Of the other components, only the failures include those seeds
 */
public record SweepResult(
        long seeds,
        Volume volume,
        Coverage coverage,
        List<Failure> failures,
        long wallNanos,
        long cpuNanos,
        Further further) {

    /** The seeds that a {@link FloorSweep} ran behind the requested ones, and their events. */
    public record Further(long seeds, Coverage coverage) {}

    /**
     * Totals over all runs.
     *
     * @param simulatedNanos the virtual time
     * @param events the events executed
     * @param operations the client operations completed, with any outcome
     * @param scheduledFaults the scheduled faults that hit a server
     * @param crashes the process and machine crashes
     */
    public record Volume(long simulatedNanos, long events, long operations, long scheduledFaults, long crashes) {

        /** Completed client operations per simulated second. */
        public double operationsPerSecond() {
            return perSecond(operations, simulatedNanos);
        }
    }

    /**
     * In a sweep of at least this many seeds, every {@link Mark} (a kind of input, message or other event) must occur.
     */
    public static final long MIN_SEEDS_FOR_MARKS = 500;

    /**
     * A sweep of at least {@link #MIN_SEEDS_FOR_MARKS} seeds must complete this many client operations per simulated
     * second.
     */
    public static final double MIN_OPERATIONS_PER_SECOND = 20;

    /** A result without further seeds. */
    public SweepResult(
            long seeds, Volume volume, Coverage coverage, List<Failure> failures, long wallNanos, long cpuNanos) {
        this(seeds, volume, coverage, failures, wallNanos, cpuNanos, new Further(0, new Coverage()));
    }

    private static double perSecond(long amount, long nanos) {
        return nanos == 0 ? 0 : 1e9 * (double) amount / (double) nanos;
    }

    public Verdict verdict() {
        if (!failures.isEmpty()) {
            return Verdict.VIOLATION;
        }
        return shortfalls().isEmpty() ? Verdict.PASSED : Verdict.LOW_COVERAGE;
    }

    /** Describes the coverage floors that were missed, and the other bounds. */
    public List<String> shortfalls() {
        List<String> shortfalls = new ArrayList<>(missedFloors());
        if (seeds == 0) {
            shortfalls.add("seeds: none was run");
        }
        if (isOversizedOnly() || coverage.ownFloors().isEmpty()) {
            coverage.missing(seeds).stream()
                    .filter(missed -> missed.counter().isCeiling())
                    .forEach(missed -> shortfalls.add(missed.toString()));
        }
        if (isUsualMix() && seeds >= MIN_SEEDS_FOR_MARKS && volume.operationsPerSecond() < MIN_OPERATIONS_PER_SECOND) {
            shortfalls.add(String.format(
                    Locale.ROOT,
                    "client operations per simulated second: %.1f, but should be at least %.0f",
                    volume.operationsPerSecond(),
                    MIN_OPERATIONS_PER_SECOND));
        }
        return shortfalls;
    }

    /** The shortfalls that further seeds can end. The requested seeds set the floors, and the events of all seeds count. */
    public List<String> missedFloors() {
        Coverage all = sum(coverage, further.coverage);
        List<String> missed = new ArrayList<>();
        for (OversizeCounter counter : OversizeCounter.values()) {
            addIfMissed(missed, counter, all.of(counter), coverage.floorOf(counter));
        }
        if (isUsualMix()) {
            all.missing(seeds).stream()
                    .filter(shortfall -> !shortfall.counter().isCeiling())
                    .forEach(shortfall -> missed.add(shortfall.toString()));
            if (seeds >= MIN_SEEDS_FOR_MARKS) {
                all.unseenMarks().forEach(mark -> missed.add(mark.label() + ": never seen"));
            }
        } else if (!isOversizedOnly()) {
            all.ownFloors().forEach((floor, count) -> addIfMissed(missed, floor, count, floor.floorFor(seeds)));
        }
        return missed;
    }

    private static void addIfMissed(List<String> missed, Floor floor, long count, long required) {
        if (count < required) {
            missed.add(floor.label() + ": " + count + ", but should be at least " + required);
        }
    }

    private boolean isOversizedOnly() {
        return seeds > 0 && coverage.of(OversizeCounter.RUNS) == seeds;
    }

    /** Whether the floors of {@link Counter} apply. */
    private boolean isUsualMix() {
        return !isOversizedOnly() && coverage.ownFloors().isEmpty();
    }

    /** Adds the failures and the events of a sweep over further seeds. */
    SweepResult withFurther(SweepResult more) {
        return new SweepResult(
                seeds,
                volume,
                coverage,
                Stream.concat(failures.stream(), more.failures.stream()).toList(),
                wallNanos,
                cpuNanos,
                new Further(further.seeds + more.seeds, sum(further.coverage, more.coverage)));
    }

    private static Coverage sum(Coverage one, Coverage other) {
        Coverage sum = new Coverage();
        sum.add(one);
        sum.add(other);
        return sum;
    }

    /** Simulated seconds per second of elapsed time. */
    public double speed() {
        return perSecond(volume.simulatedNanos, wallNanos) / 1e9;
    }

    /** Simulated seconds per second of CPU time. */
    public double speedPerCpu() {
        return perSecond(volume.simulatedNanos, cpuNanos) / 1e9;
    }

    /** A one-line summary. */
    public String summary() {
        return String.format(
                Locale.ROOT,
                "%d seeds: %.0f simulated s, %.0f per wall second, %.0f per wall second and core;"
                        + " %.1f client operations per simulated s, %.0f events per wall second;"
                        + " %d faults, %d elections won, %d crashes, %d snapshots,"
                        + " %d changes of the membership, %d transfers, %d violations",
                seeds,
                (double) volume.simulatedNanos / 1e9,
                speed(),
                speedPerCpu(),
                volume.operationsPerSecond(),
                perSecond(volume.events, wallNanos),
                volume.scheduledFaults,
                coverage.of(Counter.ELECTIONS_WON),
                volume.crashes,
                coverage.of(Counter.SNAPSHOTS_TAKEN),
                coverage.of(Counter.SIMPLE_CHANGES) + coverage.of(Counter.JOINT_LEFT),
                coverage.of(Counter.TRANSFERS),
                failures.size());
    }
}
