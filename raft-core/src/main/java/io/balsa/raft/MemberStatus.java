package io.balsa.raft;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's view of one member. Only a leader tracks other members' progress, and its view may be stale.
 *
 * @param id the member's id
 * @param address its transport address
 * @param priority its election priority
 * @param role exact for this node; for others, {@link RaftRole#LEADER} for the leader, {@link RaftRole#FOLLOWER} for a
 *     voter and {@link RaftRole#LEARNER} otherwise
 * @param standing its membership state
 * @param lastContact the time since its last message, if this node leads; zero for this node
 * @param lag how many entries it has not acknowledged, if this node leads; 0 for the leader
 */
public record MemberStatus(
        NodeId id,
        String address,
        int priority,
        RaftRole role,
        Standing standing,
        Optional<Duration> lastContact,
        OptionalLong lag) {

    /** A server's membership state. */
    public enum Standing {
        /** An established member. */
        ACTIVE,
        /** A new member that is receiving a snapshot, has acknowledged nothing, or has an uncommitted promotion. */
        JOINING,
        /** A member whose removal is uncommitted, or that may not have learned of its removal. */
        LEAVING,
        /** A server that was removed recently. */
        LEFT
    }
}
