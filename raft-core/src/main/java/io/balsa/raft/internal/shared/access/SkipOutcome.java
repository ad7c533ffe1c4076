package io.balsa.raft.internal.shared.access;

/** The leader's reply to an operator who asks it to fail an entry (ADR 297). */
public enum SkipOutcome {
    /** A committed verdict fails the entry. */
    FAILED,
    /** A node has shown the entry's success, and the request was not forced. */
    SUCCEEDED,
    /** The entry is not the first that waits for a verdict, on the leader or, if the request was forced, on any member. */
    NOT_AWAITED
}
