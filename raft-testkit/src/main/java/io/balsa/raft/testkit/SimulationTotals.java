package io.balsa.raft.testkit;

import java.time.Duration;
import java.util.Objects;

/**
 * Totals over simulated runs.
 *
 * @param simulated simulated time
 * @param events simulator events, such as agent steps and message deliveries
 * @param committed committed entries of all kinds
 * @param elections elections won
 * @param faults injected faults, such as partitions, pauses, slow disks and crashes
 * @param crashes process and machine crashes
 * @param acknowledged commands whose result a client got
 * @param unknown commands that failed with an unknown outcome
 * @param refused commands that failed as not applied
 * @param reads completed linearizable and local reads
 */
public record SimulationTotals(
        Duration simulated,
        long events,
        long committed,
        long elections,
        long faults,
        long crashes,
        long acknowledged,
        long unknown,
        long refused,
        long reads) {

    /** Rejects null components. */
    public SimulationTotals {
        Objects.requireNonNull(simulated, "simulated");
    }

    /** All zeros. */
    static SimulationTotals none() {
        return new SimulationTotals(
                Duration.ZERO,
                /* events= */ 0,
                /* committed= */ 0,
                /* elections= */ 0,
                /* faults= */ 0,
                /* crashes= */ 0,
                /* acknowledged= */ 0,
                /* unknown= */ 0,
                /* refused= */ 0,
                /* reads= */ 0);
    }

    SimulationTotals plus(SimulationTotals more) {
        return new SimulationTotals(
                simulated.plus(more.simulated),
                events + more.events,
                committed + more.committed,
                elections + more.elections,
                faults + more.faults,
                crashes + more.crashes,
                acknowledged + more.acknowledged,
                unknown + more.unknown,
                refused + more.refused,
                reads + more.reads);
    }

    /** A one-line summary. */
    @Override
    public String toString() {
        return simulated.toSeconds() + " simulated seconds, " + events + " events, " + committed
                + " entries committed, "
                + elections + " elections, " + faults + " faults, " + crashes + " crashes; commands: " + acknowledged
                + " acknowledged, " + unknown + " unknown, " + refused + " refused; " + reads + " reads";
    }
}
