package io.balsa.raft;

import io.balsa.raft.cluster.Member;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The request was not accepted because this server is not the leader. Retry at {@link #leader}, if known. A restored or forced sole
 * voter refuses commands in this way while it hears of another history's leader.
 */
public final class NotLeaderException extends RaftException {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable Member leader;

    /** Creates an exception with the current leader, if known. */
    public NotLeaderException(Optional<Member> leader) {
        super(
                leader.map(member -> "not the leader; the leader is node "
                                + member.id().value() + " at " + member.address())
                        .orElse("not the leader, and no leader is known at the moment"),
                null);
        this.leader = leader.orElse(null);
    }

    /** Creates an exception that names no leader, and says why this server does not act as one. */
    public NotLeaderException(String message) {
        super(message, null);
        leader = null;
    }

    /** The leader and its address; empty while there is none, or this server has not heard of it. */
    public Optional<Member> leader() {
        return Optional.ofNullable(leader);
    }

    @Override
    public Outcome outcome() {
        return Outcome.NOT_APPLIED;
    }
}
