package io.balsa.raft;

import java.util.Objects;

/** The server refused this request but may accept others; see {@link #reason}. */
public final class ProposalRefusedException extends RaftException {

    private static final long serialVersionUID = 1L;

    /** Why a request was refused. */
    public enum Reason {
        /** A {@link RaftConfig} limit on pending requests was reached, or validation lacked memory. Retry with backoff. */
        OVERLOADED,
        /**
         * The leader's disk is full and no other node has taken over, or no quorum has disk space. Retry with backoff. Reads still work.
         */
        DISK_FULL,
        /** A leadership transfer is in progress. Retry shortly, or at the next leader. */
        TRANSFER_IN_PROGRESS,
        /** The command exceeds {@link RaftConfig#maxCommandBytes}, or the heap is too small to validate it. Do not retry. */
        TOO_LARGE,
        /** No leader confirmed the read in time, or a rebuild overlapped its scan. It can be retried at once. */
        TIMED_OUT,
        /** A {@link CommandValidator} rejected the command, or it {@linkplain CommandFailedException failed}. Do not retry. */
        INVALID,
        /** The term given to {@link RaftNode#proposeInTerm} is not this node's current term. Do not retry. */
        WRONG_TERM;

        /** Whether the same request may succeed later. */
        public boolean isRetryable() {
            return switch (this) {
                case OVERLOADED, DISK_FULL, TRANSFER_IN_PROGRESS, TIMED_OUT -> true;
                case TOO_LARGE, INVALID, WRONG_TERM -> false;
            };
        }
    }

    private final Reason reason;

    /** Creates an exception with this reason and message. */
    public ProposalRefusedException(Reason reason, String message) {
        super(message, null);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** Creates an exception with this reason, message and cause. */
    public ProposalRefusedException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** Why the request was refused. */
    public Reason reason() {
        return reason;
    }

    @Override
    public Outcome outcome() {
        return Outcome.NOT_APPLIED;
    }
}
