package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;

/**
 * A candidate asks for a vote (figure 3.1).
 *
 * @param last the candidate's last entry: lastLogIndex and lastLogTerm
 */
public record RequestVote(long term, NodeId from, NodeId to, LogPosition last, Cause cause) implements AfterSync {

    /** Why the election began. */
    public enum Cause {
        /** The candidate has heard from no leader. */
        TIMEOUT,
        /** The leader hands over to the candidate (section 3.10). */
        TRANSFER,
        /** An operator has asked for the cluster's first election. */
        BOOTSTRAP
    }

    /** A request after an election timeout. */
    public RequestVote(long term, NodeId from, NodeId to, LogPosition last) {
        this(term, from, to, last, Cause.TIMEOUT);
    }

    /** Whether a leader or an operator has asked for the election, so that voters may grant it despite a live leader or its lease. */
    public boolean isRequested() {
        return cause != Cause.TIMEOUT;
    }
}
