package io.balsa.raft.cluster;

/** Why a bootstrap, membership change, leadership transfer or snapshot was refused. Nothing changed. */
public enum ChangeRefusal {
    /** This server is not the leader. */
    NOT_LEADER,
    /** The leader has not committed an entry of its own term yet; try again in a moment. */
    NOT_READY,
    /** Another membership change is in progress. */
    CHANGE_IN_PROGRESS,
    /** The leadership is being transferred. */
    TRANSFER_IN_PROGRESS,
    /** The membership is no longer the one that was expected or, in a bootstrap, the nodes have different initial members. */
    MEMBERSHIP_HAS_CHANGED,
    /** The server to be added is a member already. */
    ALREADY_A_MEMBER,
    /** The server is not a member. */
    NOT_A_MEMBER,
    /** The server to be promoted votes already. */
    ALREADY_A_VOTER,
    /** The server has no vote, so it cannot be demoted, and cannot lead. Or a witness was asked to bootstrap. */
    NOT_A_VOTER,
    /** Another member has this address. */
    ADDRESS_IN_USE,
    /** No voter would remain, or too few full voters beside a witness. */
    LAST_VOTER,
    /**
     * Too few working voters would remain to commit. A voter is down or has lost its disk: remove that voter first, or
     * wait until it runs and votes again.
     */
    QUORUM_LOST,
    /** There would be too many members, or a second witness. */
    TOO_MANY_MEMBERS,
    /** The membership would not change. */
    NOTHING_TO_CHANGE,
    /** The server is too far behind to vote or lead, or is too unhealthy to be promoted. For a transfer, also: many commands wait. */
    LAGS,
    /** The server to be added did not catch up in time, or a voter that the change needs did not reply. The server has stayed a learner. */
    CATCH_UP_TIMED_OUT,
    /** The server is the leader already. */
    ALREADY_LEADS,
    /** The requested target cannot take over leadership. If the request named no target, no voter can. */
    NO_SUCCESSOR,
    /** The target did not take over in time; this server remains leader. */
    TRANSFER_TIMED_OUT,
    /** A snapshot is being taken or installed. */
    SNAPSHOT_IN_PROGRESS,
    /** The state machine or the storage does not support snapshots, or a witness was asked for an export or a backup. */
    NO_SNAPSHOTS,
    /** No entry has been applied since the last snapshot, or since the log began. */
    NOTHING_TO_SNAPSHOT,
    /** The snapshot could not be written. */
    SNAPSHOT_FAILED,
    /** A member does not support the requested feature levels, or did not report what it supports. */
    LEVEL_NOT_SUPPORTED,
    /** A requested feature level is lower than the active one. */
    LEVEL_BELOW_ACTIVE,
    /**
     * Another change cancelled this one while it waited for a new server to catch up. That server stays a learner,
     * unless the other change removed it. A new server also stays a learner if it is a witness that the group cannot take.
     */
    SUPERSEDED,
    /** A bootstrap needs every initial member, and some did not reply. */
    MEMBER_SILENT,
    /** An initial member holds the data of an existing cluster or has heard of it, so a bootstrap would start a second one. */
    HISTORY_EXISTS
}
