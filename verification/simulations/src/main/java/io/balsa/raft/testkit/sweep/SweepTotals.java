package io.balsa.raft.testkit.sweep;

import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.world.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Sums the outcomes of runs in seed order, regardless of the order in which they finish. Thread-safe. */
final class SweepTotals {

    /**
     * The outcome of a run.
     *
     * @param result the run's result; empty if the run threw an exception
     */
    record Outcome(Optional<RunResult> result, Optional<Failure> failure) {

        static Outcome thrown(Failure failure) {
            return new Outcome(Optional.empty(), Optional.of(failure));
        }
    }

    private final Sweep.Request request;
    private final Sweep.Listener listener;
    private final Map<Long, Outcome> outOfOrder = new TreeMap<>(); // outcomes that wait for an earlier run
    private final Coverage coverage = new Coverage();
    private final List<Failure> failures = new ArrayList<>();
    private long next;
    private long simulatedNanos;
    private long events;
    private long scheduledFaults;
    private long crashes;
    private long operations;
    private long cpuNanos;
    private boolean stopped;

    SweepTotals(Sweep.Request request, Sweep.Listener listener) {
        this.request = request;
        this.listener = listener;
    }

    /** Adds the outcome of the seed at this position, counted from 0. */
    synchronized void add(long position, Outcome outcome) {
        outOfOrder.put(position, outcome);
        @Nullable Outcome due = outOfOrder.remove(next);
        while (due != null && !stopped) {
            next++;
            addNext(due);
            due = outOfOrder.remove(next);
        }
    }

    private void addNext(Outcome outcome) {
        outcome.result().ifPresent(result -> {
            coverage.add(result.coverage());
            simulatedNanos += result.simulatedNanos();
            events += result.events();
            scheduledFaults += result.scheduledFaults();
            crashes += result.crashes();
            operations += result.outcomes().all();
            listener.onRun(result);
        });
        outcome.failure().ifPresent(failure -> {
            failures.add(failure);
            listener.onFailure(failure);
        });
        stopped = request.stopAtFirst() && outcome.failure().isPresent();
    }

    synchronized void addCpu(long nanos) {
        cpuNanos += nanos;
    }

    /** Whether the remaining runs can be skipped. */
    synchronized boolean shouldStop() {
        return stopped;
    }

    synchronized SweepResult result(long wallNanos) {
        Coverage sum = new Coverage();
        sum.add(coverage);
        SweepResult.Volume volume =
                new SweepResult.Volume(simulatedNanos, events, operations, scheduledFaults, crashes);
        return new SweepResult(next, volume, sum, List.copyOf(failures), wallNanos, cpuNanos);
    }
}
