package io.balsa.raft.runtime.consensus;

import io.balsa.raft.core.Input;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.history.Stamp;

/** The part of the {@link Upkeep} that only the replicas of a multi-group host have, or only self-managed nodes. Consensus thread only. */
public interface Supervisor {

    /** For any other node. */
    Supervisor NONE = new Supervisor() {};

    /** Takes the signals of peers and of the host, for {@link #poll}. */
    default void takeSignals() {}

    /** Whether the core may see this message. */
    default boolean admits(Stamp peer, Message message, long nowNanos) {
        return true;
    }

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
