package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import java.util.Optional;

/**
 * The outcome of a run.
 *
 * @param hash a hash of the run, which is equal for two runs with the same events
 * @param events the number of events executed
 * @param simulatedNanos the duration in virtual time
 * @param committed the index of the last committed entry
 * @param scheduledFaults the number of scheduled faults that hit a server
 * @param crashes the number of process and machine crashes
 * @param violation the violation found, if any
 */
public record RunResult(
        Plan plan,
        long hash,
        long events,
        long simulatedNanos,
        long committed,
        int scheduledFaults,
        int crashes,
        OutcomeCounts outcomes,
        Coverage coverage,
        Optional<Violation> violation) {}
