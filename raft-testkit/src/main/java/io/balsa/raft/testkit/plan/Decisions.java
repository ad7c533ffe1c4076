package io.balsa.raft.testkit.plan;

import java.util.List;

/**
 * The inputs of a run that the nodes do not control: faults, requests and network behaviour.
 * Every method is deterministic: the same arguments give the same result.
 */
public interface Decisions extends Fates {

    /**
     * The number of a client's first step in the liveness phase, the fault-free end of a run in which the cluster must
     * make progress.
     */
    long FIRST_LIVENESS_STEP = 1_000_001;

    /** The scheduled faults, in time order. */
    List<ScheduledFault> scheduledFaults();

    /** The admin actions, in time order. */
    List<AdminAction> adminActions();

    /** The {@code number}th step of a client, both counted from 1. The client skips a step whose server is negative. */
    ClientStep step(int client, long number);
}
