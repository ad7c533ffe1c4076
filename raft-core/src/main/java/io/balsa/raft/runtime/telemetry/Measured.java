package io.balsa.raft.runtime.telemetry;

/** A state machine of the library that reports on its state, or a node, which forwards to its state machine (ADR 118). */
public interface Measured {

    /** Returns the same instance at each call, on any thread. */
    StateMeter stateMeter();
}
