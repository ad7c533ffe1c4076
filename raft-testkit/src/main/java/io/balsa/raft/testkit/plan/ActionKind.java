package io.balsa.raft.testkit.plan;

/** The kinds of admin actions. Each seed enables some of them. */
public enum ActionKind {
    /** Adds a non-member as a learner. */
    ADD_LEARNER,
    /** Adds a non-member, which becomes a voter once it has caught up. */
    ADD_VOTER,
    /** Promotes a learner to a voter. */
    PROMOTE,
    /** Demotes a voter to a learner. */
    DEMOTE,
    /** Removes a member, often the leader. */
    REMOVE,
    /** Replaces a member with another server. */
    REPLACE,
    /** Makes several changes at once, through a joint membership if more than one voter changes. */
    SEVERAL,
    /** Changes a member's address. */
    MOVE,
    /** Changes a member's election priority. */
    PRIORITIZE,
    /** Transfers leadership to a given voter, the best one, or an ineligible server. */
    TRANSFER,
    /** Triggers a snapshot. */
    SNAPSHOT,
    /** Exports the newest snapshot. */
    EXPORT,
    /** Turns PreVote and pipelining off and makes commands wait for a batch, or restores the plan's settings. */
    SWITCH_SETTINGS,
    /** Sends a request that must be refused without any effect. */
    ILLEGAL,
    /** Pauses the membership policy, and resumes it later. */
    PAUSE_POLICY,
    /** Adds a server that is down as a voter. The change waits until the server starts, or until it times out. */
    ADD_ABSENT_VOTER,
    /** Removes a random server and leaves it running, even if the remaining voters have lost their quorum. */
    EVICT,
    /** Crashes a server, removes it, and restarts it while the leader still replicates the removal to it. */
    EVICT_AND_RESTART;

    /** Whether only runs of self-managed nodes have this action. */
    public boolean needsPolicy() {
        return compareTo(PAUSE_POLICY) >= 0;
    }
}
