package io.balsa.raft.testkit.sweep;

import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;

/**
 * A seed whose run violated an invariant.
 *
 * @param plan the run's plan
 * @param event the number of the event at which the violation was detected
 * @param simulatedNanos the virtual time of that event
 * @param violation the violation
 */
public record Failure(Plan plan, long event, long simulatedNanos, Violation violation) {

    public long seed() {
        return plan.seed();
    }
}
