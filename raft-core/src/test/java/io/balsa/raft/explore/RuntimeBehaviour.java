package io.balsa.raft.explore;

/** How the simulated runtime handles a Ready: correctly, or with a bug that the exploration must detect. */
enum RuntimeBehaviour {
    /** Follows the contract of {@link io.balsa.raft.internal.core.Ready}. */
    SOUND,
    /** Does not hold back the messages that must wait for the sync. */
    SENDS_BEFORE_SYNC,
    /** Reports writes as durable as soon as they start. */
    REPORTS_DURABLE_TOO_EARLY,
    /** Persists the term but not the vote. */
    FORGETS_VOTES
}
