package io.balsa.raft.runtime.consensus;

import io.balsa.raft.core.Input;

/** Lets a feature see the inputs of a full cycle before the core does. */
public interface InputObserver {

    /** Called before the cycle takes the queued inputs and messages. */
    default void beforeInputs() {}

    /** Called before the core steps this input. */
    void beforeStep(Input input);
}
