package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import java.util.Optional;

/**
 * The reply to a {@link ForwardedProposal} that failed or whose outcome is unknown.
 *
 * @param id the proposal's id
 * @param leader the current leader, if the reason is {@link Reason#NOT_LEADER} and the replying server knows it
 * @param message what the state machine threw; empty for other failures
 */
public record ForwardedFailure(
        long term, NodeId from, NodeId to, ForwardId id, Reason reason, Optional<NodeId> leader, String message)
        implements NodeMessage {

    public ForwardedFailure(long term, NodeId from, NodeId to, ForwardId id, Reason reason, Optional<NodeId> leader) {
        this(term, from, to, id, reason, leader, "");
    }

    /**
     * The reason and its wire code. All but {@link #UNKNOWN} and {@link #STOPPED} mean that the proposal has no effect.
     */
    public enum Reason {
        /** The proposal may have been appended, and the replying server will not learn its outcome. */
        UNKNOWN(0),
        /** The replying server is not the leader of the term in which the proposal was forwarded. */
        NOT_LEADER(1),
        /** The replying server has too many pending requests. */
        OVERLOADED(2),
        /** A leadership transfer is in progress. */
        TRANSFER_IN_PROGRESS(3),
        /** The command is longer than the replying server allows. */
        TOO_LARGE(4),
        /** The replying server's disk is full. */
        DISK_FULL(5),
        /** The state machine has failed the command. Sent only to a node that supports library level 5. */
        FAILED(6),
        /** The state machine has stopped the replying server, so the outcome is unknown. Sent only to a node that supports library level 5. */
        STOPPED(7);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        boolean hasMessage() {
            return this == FAILED || this == STOPPED;
        }

        static Reason ofCode(int code) {
            for (Reason reason : values()) {
                if (reason.code == code) {
                    return reason;
                }
            }
            throw new IllegalArgumentException("unknown failure code " + code);
        }
    }

    /**
     * The failure for a command that the application's validator refused. Older releases would drop an unknown reason
     * code, so this is sent as {@link Reason#TOO_LARGE}, which they do not retry either. A non-empty leader field
     * distinguishes it from a command that is really too large; older releases ignore that field for this code.
     */
    public static ForwardedFailure invalid(long term, NodeId from, NodeId to, ForwardId id) {
        return new ForwardedFailure(term, from, to, id, Reason.TOO_LARGE, Optional.of(from));
    }

    public boolean isInvalid() {
        return reason == Reason.TOO_LARGE && leader.isPresent();
    }

    /**
     * The notice that the leader still works on this proposal, and holds no earlier one of its sender. It is no failure. Its id names an
     * incarnation that the follower does not have, so older releases ignore it.
     */
    public static ForwardedFailure pending(long term, NodeId from, NodeId to, ForwardId id) {
        return new ForwardedFailure(
                term, from, to, new ForwardId(~id.incarnation(), id.number()), Reason.UNKNOWN, Optional.empty());
    }

    /** Whether this is a {@link #pending} notice for that incarnation of the follower. */
    public boolean isPendingFor(long incarnation) {
        return id.incarnation() == ~incarnation;
    }
}
