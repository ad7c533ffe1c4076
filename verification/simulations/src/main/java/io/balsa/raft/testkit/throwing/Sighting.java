package io.balsa.raft.testkit.throwing;

/** What the runs must reach, or they would pass without testing anything. */
public enum Sighting {
    VERDICT,
    VERDICT_ON_SEVERAL,
    VERDICT_ON_TIMERS,
    VERDICT_ON_EARLIER_TERM,
    RESIGNATION,
    STUCK_NODE,
    /** A node has shown a success that a verdict fails. */
    CONTRADICTION,
    SKIP,
    PREVIOUS_BUILD,
    SNAPSHOT_RECEIVED,
    MEMBERSHIP_CHANGE,
    FAILED_IN_SESSION,
    GROUP_WITHOUT_THROW
}
