package io.balsa.raft.testkit.throwing;

/** What the runs must reach, or they would pass without testing anything. */
public enum Sighting {
    VERDICT(200),
    VERDICT_ON_SEVERAL(100),
    VERDICT_ON_TIMERS(20),
    VERDICT_ON_EARLIER_TERM(80),
    RESIGNATION(100),
    STUCK_NODE(200),
    /** A node has shown a success that a verdict fails. */
    CONTRADICTION(12),
    SKIP(30),
    PREVIOUS_BUILD(2),
    SNAPSHOT_RECEIVED(200),
    MEMBERSHIP_CHANGE(200),
    FAILED_IN_SESSION(60),
    GROUP_WITHOUT_THROW(30);

    private final int perThousand; // at most about a third of the usual share

    Sighting(int perThousand) {
        this.perThousand = perThousand;
    }

    /** How many of this many seeds must have it. */
    int floor(int seeds) {
        return (int) ((long) seeds * perThousand / 1000);
    }
}
