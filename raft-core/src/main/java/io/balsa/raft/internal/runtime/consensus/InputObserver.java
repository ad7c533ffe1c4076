package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.core.Input;

/**
 * Lets a feature see the inputs that pass through {@link FeatureContext#step} before the core does. The consensus agent steps
 * the inputs of routine replication directly, so an observer misses them: routine messages, commands and sync reports.
 */
public interface InputObserver {

    /** Called before the cycle takes the queued inputs and messages. */
    default void beforeInputs() {}

    /** Called before the core steps this input. */
    void beforeStep(Input input);
}
