package io.balsa.raft.testkit.coverage;

/** The events of runs with a witness. The floors are for 1,000 seeds. */
public enum WitnessCounter implements Floor {
    /** A run had the trait. */
    RUNS("runs with a witness", 1000),
    /** A witness won an election. */
    ELECTIONS_WON("elections won by a witness", 300),
    /** A witness that led told a full replica to campaign. */
    TRANSFERS("transfers from a witness", 300),
    /** A witness that led sent commands to a follower. */
    COMMANDS_SUPPLIED("messages with commands from a witness", 300),
    /** A witness received a floor. */
    FLOORS("floors delivered", 20000),
    /** A witness took a marker of its own. */
    MARKERS_TAKEN("markers taken", 8000),
    /** A witness stored a marker in place of a leader's snapshot. */
    MARKERS_INSTALLED("markers made from a snapshot", 400),
    /** A power cut was armed for one of the next disk operations, when a witness began to store such a marker. */
    CRASHES_IN_MARKERS("power cuts aimed at a marker", 50),
    /** A committed change gave a witness its vote. */
    WITNESSES_PROMOTED("witnesses promoted", 25),
    /** A committed change gave a full replica its vote beside a witness. */
    PROMOTIONS_BESIDE_WITNESSES("full replicas promoted beside a witness", 120),
    /** One change exchanged the witness for another. */
    SWAPS("witnesses swapped", 8),
    /** One change exchanged the witness for a full replica. */
    WITNESSES_REPLACED("witnesses replaced by a full replica", 8),
    /** The operator asked for a membership with two witnesses as voters. */
    SECOND_WITNESSES_REQUESTED("second witnesses requested", 300),
    /** Two initial voters were witnesses. */
    SECOND_WITNESSES_AT_BOOTSTRAP("bootstraps with two witnesses", 35),
    /** An emptied full replica restarted as a witness. */
    CONVERSIONS_TO_WITNESS("emptied members restarted as a witness", 60),
    /** An emptied witness restarted as a full replica. */
    CONVERSIONS_TO_FULL("emptied witnesses restarted as a full replica", 35),
    /** A witness had less free space than its headroom, or barely more. */
    NEARLY_FULL("nearly full witnesses", 900),
    /** After the faults, a witness dropped its log. */
    LOGS_RELEASED("logs released after the faults", 700),
    /** In a scenario, a full replica took over with commands that only the witness had. */
    TAKEOVERS("takeovers through a witness", 80),
    /** In a scenario, reads and a demotion worked while a nearly full witness stopped the commands. */
    DEMOTIONS_WHEN_NEARLY_FULL("demotions beside a nearly full witness", 80),
    /** In a scenario, commands filled the witness up to its headroom while a full replica's disk hung. */
    FILLS_BESIDE_HUNG_DISKS("witnesses filled beside a hung disk", 40),
    /** In a scenario, a member returned from an earlier image of its disk. */
    ROLLBACKS("rollbacks in a group with a witness", 140),
    /** In a scenario, the witness was to take a full replica's vote while another full replica was away. */
    REPLACEMENTS_WHILE_ABSENT("replacements by a witness while a replica is away", 50),
    /** In a scenario, a group grew again from a forced membership. */
    RECOVERIES("forced recoveries", 50);

    private static final long SEEDS_PER_FLOOR = 1000;

    /** Chance alone could miss a lower floor. */
    private static final long MIN_FLOOR = 4;

    private final String label;
    private final long floor;

    WitnessCounter(String label, long floor) {
        this.label = label;
        this.floor = floor;
    }

    @Override
    public String label() {
        return label;
    }

    @Override
    public long floorFor(long seeds) {
        long scaled = floor * seeds / SEEDS_PER_FLOOR;
        return scaled < MIN_FLOOR ? 0 : scaled;
    }
}
