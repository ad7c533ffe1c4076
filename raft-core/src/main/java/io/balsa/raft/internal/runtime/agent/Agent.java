package io.balsa.raft.internal.runtime.agent;

/**
 * A single-threaded part of the node, driven by repeated calls to {@link #doWork} (duty cycles). In production each
 * agent has a thread; the simulator steps all agents on one.
 */
public interface Agent {

    /** The suffix of the thread's name. */
    String name();

    /** Does the part of the next duty cycle that precedes a sync, so that many agents can share one. Calling it is optional. */
    default void prepare() {}

    /** About how large a snapshot the next duty cycle restores or writes; 0 if there is none or its size is unknown. */
    default long nextSnapshotBytes() {
        return 0;
    }

    /** Runs one duty cycle and returns the amount of work done; 0 if idle. */
    int doWork();

    /** Whether {@link #doWork} would find work. Called on the agent's thread. */
    boolean hasWork();

    /** How long an idle agent may sleep; {@link Long#MAX_VALUE} for no limit. */
    long nanosToDeadline();

    /** Fails pending work, on the agent's thread, after the last cycle. Retried only if it runs out of memory. */
    void onStop();
}
