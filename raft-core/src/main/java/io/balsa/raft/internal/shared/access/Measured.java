package io.balsa.raft.internal.shared.access;

/** A state machine of the library that reports on its state (ADR 118). */
public interface Measured {

    /** Returns the same instance at each call, on any thread. */
    StateMeter stateMeter();
}
