package io.balsa.raft.runtime.consensus;

import io.balsa.raft.core.Input;

/** The part of the {@link Upkeep} that only the replicas of a multi-group host have. Consensus thread only. */
public interface HostLink {

    /** For a standalone node. */
    HostLink NONE = new HostLink() {};

    /** Takes the signals of peers and of the host, for {@link #poll}. */
    default void takeSignals() {}

    /** Called before the core steps this input in a full cycle. */
    default void beforeStep(Input input) {}

    /** Called before the core steps commands, in any cycle. */
    default void beforeProposals(long nowNanos) {}

    /** Ends a full cycle. */
    default void poll(long nowNanos) {}

    /** Whether routine cycles may pass this by. */
    default boolean isSteady() {
        return true;
    }

    default boolean hasWork() {
        return false;
    }

    default long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
