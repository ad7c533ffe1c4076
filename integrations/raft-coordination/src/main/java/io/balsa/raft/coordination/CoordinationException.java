package io.balsa.raft.coordination;

/** A request of a {@link Coordinator} was refused, and left nothing behind that the caller must undo. */
public final class CoordinationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Why a request was refused. */
    public enum Reason {
        /** The lease has expired or was revoked. Take a new one. */
        LEASE_ENDED,
        /** One of the {@linkplain Coordinator limits} would be exceeded; the message names it. */
        LIMIT_EXCEEDED,
        /** The cluster has no log time, so it grants no leases. Activate library level 3: see {@link io.balsa.raft.FeatureAdmin}. */
        TIME_INACTIVE,
        /** The coordinator is closed. */
        CLOSED
    }

    private final Reason reason;

    CoordinationException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Why the request was refused. */
    public Reason reason() {
        return reason;
    }
}
