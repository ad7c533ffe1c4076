package io.balsa.raft.internal.shared.access;

/** The future of a read, which knows whether its query runs. */
public interface StartedRead {

    /** Whether the query has begun to run, after which a retry elsewhere would repeat its work. */
    boolean hasStarted();
}
