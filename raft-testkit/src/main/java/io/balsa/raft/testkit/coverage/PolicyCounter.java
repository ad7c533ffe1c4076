package io.balsa.raft.testkit.coverage;

/** The events that a sweep of self-managed clusters counts, each with its floor: its minimum for 100 seeds. */
public enum PolicyCounter implements Floor {
    RUNS("self-managed runs", 100),
    BOOTSTRAP("first memberships committed", 100),
    FAULT_IN_BOOTSTRAP("faults right after a bootstrap", 20),
    JOIN("new nodes joined", 90),
    REJOIN("former members joined again", 60),
    GROWTH_BY_TWO("two voters added at once", 12),
    GROWTH_BY_ONE("one voter added", 20),
    VOTER_REPLACED("silent voters replaced", 25),
    WIPED_VOTER_REPLACED("wiped voters replaced", 1),
    LEARNER_REMOVED("silent learners removed", 45),
    FAULT_IN_JOINT_CHANGE("faults in a joint change of the policy", 8),
    INELIGIBLE_LEARNER_PASSED_OVER("ineligible learners not promoted", 6),
    MEMBER_AT_ANOTHER_ADDRESS("members that claim another address", 16),
    REMOVED_NODE_STAYED_OUT("removed nodes that stayed out", 8),
    WIPE("disks wiped", 40),
    MAJORITY_WIPED("majorities wiped", 6),
    ALL_INITIAL_MEMBERS_WIPED("all initial members wiped", 25),
    ALL_BUT_ONE_WIPED("all disks but one wiped", 12),
    WIPE_DURING_COPY("wipes during a copy", 2),
    LAST_COPY_RECOVERED("recoveries from the last copy", 8),
    PERMANENT_LOSS("machines lost for good", 30),
    OPERATOR_REMOVAL("members evicted by the operator", 40),
    OPERATOR_CHANGE_WAITED("operator changes that held up the policy", 6),
    TRANSFER("leadership transfers ok", 40),
    PAUSE("policy paused", 50),
    ELECTION_WHILE_PAUSED("elections while the policy was paused", 40),
    RESTORE_WHILE_PAUSED("restores while the policy was paused", 60),
    WRITE("writes acknowledged", 2500),
    READ("linearizable reads ok", 2000),
    LEASE_READ("lease reads ok", 700),
    SETTLED_WITHOUT_RECOVERY("clusters that settled by themselves", 70),
    BOOTSTRAP_REFUSED("empty nodes that refused to bootstrap", 8),
    RECOVERY("recoveries from a lost quorum", 6);

    private final String label;
    private final long floor;

    PolicyCounter(String label, long floor) {
        this.label = label;
        this.floor = floor;
    }

    @Override
    public String label() {
        return label;
    }

    @Override
    public long floorFor(long seeds) {
        return seeds < 50 ? 0 : floor * seeds / 100;
    }
}
