package io.balsa.raft.internal.runtime.agent;

/** A monotonic clock, replaced in simulation. Thread-safe. */
@FunctionalInterface
public interface Clock {

    /** Nanoseconds of a clock that never goes back; only differences mean anything. */
    long nanoTime();
}
