package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.RaftHealth;
import java.util.List;

/**
 * One feature's work on the consensus thread. Only full cycles call a feature task, so routine replication does not pay for any feature.
 * Another thread that queues work for a feature task must then call {@link ConsensusAgent#requestSlowPath}.
 */
public interface FeatureTask {

    /** Does the work that is due, at the end of a full cycle. The core has no Ready pending. */
    void poll(FeatureContext context);

    /** Whether nothing is in progress, so that the following cycles may be routine cycles, which skip this feature task. */
    boolean isSteady();

    /** Whether {@link #poll} has work now, so that the consensus agent must not go idle. */
    boolean hasWork();

    /** The earlier of the given time and the time at which this feature task needs its next poll. Not called while all feature tasks are steady. */
    long earlierDeadline(long deadlineNanos);

    /** What this feature adds to the node's health. Called by any thread. */
    default List<RaftHealth.Problem> problems() {
        return List.of();
    }

    /** Fails the feature's pending requests. The closing thread also calls this if the consensus agent hangs. */
    default void stop() {}
}
