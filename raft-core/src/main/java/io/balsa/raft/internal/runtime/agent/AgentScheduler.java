package io.balsa.raft.internal.runtime.agent;

import java.util.Optional;

/** Runs agents. The simulator supplies its own implementation. */
public interface AgentScheduler {

    /** Starts an agent. If it throws, it stops and {@code onFailure} is called. */
    Handle start(Agent agent, FailureHandler onFailure);

    /** Whether the agents are sure to go on while a caller blocks. Simulated agents share the caller's thread. */
    default boolean runsInBackground() {
        return false;
    }

    /** Where queries on views run; empty to run them on the apply agent. */
    default Optional<QueryThreads> queryThreads() {
        return Optional.empty();
    }

    /** A running agent. Thread-safe. */
    interface Handle {

        /** Schedules the agent. Never blocks. */
        void wake();

        /** Runs an idle agent on the calling thread to save a context switch. May fall back to {@link #wake}. */
        default void runNow() {
            wake();
        }

        /** Requests a last duty cycle and a stop, without waiting. */
        void stop();

        /**
         * Waits until the agent has stopped and {@link Agent#onStop} has returned. Returns at once when it is called by
         * the agent itself.
         *
         * @return whether it did, within {@code nanos}
         */
        boolean awaitStopped(long nanos);
    }

    /** Receives an agent's uncaught exception. */
    @FunctionalInterface
    interface FailureHandler {

        void onFailure(Agent agent, Throwable failure);
    }
}
