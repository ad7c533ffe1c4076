package io.balsa.raft.testkit.membership;

/** What the runs must reach, each with its minimum count in 100 runs. */
enum Seen {
    BOOTSTRAP(100),
    FAULT_IN_BOOTSTRAP(20),
    JOIN(90),
    REJOIN(60),
    GROWTH_BY_TWO(12),
    GROWTH_BY_ONE(20),
    VOTER_REPLACED(25),
    WIPED_VOTER_REPLACED(1),
    LEARNER_REMOVED(45),
    FAULT_IN_JOINT_CHANGE(8),
    INELIGIBLE_LEARNER_PASSED_OVER(6),
    MEMBER_AT_ANOTHER_ADDRESS(16),
    REMOVED_NODE_STAYED_OUT(8),
    WIPE(40),
    MAJORITY_WIPED(6),
    ALL_INITIAL_MEMBERS_WIPED(25),
    ALL_BUT_ONE_WIPED(12),
    WIPE_DURING_COPY(2),
    LAST_COPY_RECOVERED(8),
    PERMANENT_LOSS(30),
    OPERATOR_REMOVAL(40),
    OPERATOR_CHANGE_WAITED(6),
    TRANSFER(40),
    PAUSE(50),
    ELECTION_WHILE_PAUSED(40),
    RESTORE_WHILE_PAUSED(60),
    WRITE(2500),
    READ(2000),
    LEASE_READ(700),
    SETTLED_WITHOUT_RECOVERY(70),
    BOOTSTRAP_REFUSED(8),
    RECOVERY(6);

    final int floor;

    Seen(int floor) {
        this.floor = floor;
    }
}
