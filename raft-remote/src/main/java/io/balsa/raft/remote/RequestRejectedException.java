package io.balsa.raft.remote;

import io.balsa.raft.internal.shared.support.Rejection;
import java.util.Objects;

/** A remote request was rejected for a reason that retrying does not fix. It took no effect. */
@SuppressWarnings("exports") // the interface has no member
public final class RequestRejectedException extends RuntimeException implements Rejection {

    private static final long serialVersionUID = 1L;

    /** Why a request was rejected. */
    public enum Reason {
        /** Credentials are missing or wrong, or the TLS handshake failed. */
        UNAUTHENTICATED,
        /** The caller lacks the right. */
        FORBIDDEN,
        /** No known endpoint has the group. */
        UNKNOWN_GROUP,
        /** No known endpoint has the group, and at least one has deleted its replica. */
        DELETED_GROUP,
        /**
         * The server belongs to another cluster, or does not speak this protocol. A client that has reached its cluster before retries
         * instead, until its timeout.
         */
        WRONG_SERVER,
        /** The query threw an exception, or the service has no query handler. */
        QUERY_FAILED,
        /**
         * The read's {@code minIndex} dates from before a restore, a forced membership or a new bootstrap, so its command may
         * be lost. Discard the index.
         */
        OTHER_HISTORY
    }

    private final Reason reason;

    /** Creates an exception with this reason and message. */
    public RequestRejectedException(Reason reason, String message) {
        super(message);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** Why the request was rejected. */
    public Reason reason() {
        return reason;
    }
}
