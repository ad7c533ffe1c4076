package io.balsa.raft.remote.admin;

import io.balsa.raft.Outcome;
import io.balsa.raft.cluster.ChangeRefusal;
import java.util.Arrays;
import java.util.Optional;

/** A request was refused, or got no usable response before its deadline. */
public final class HttpCallException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** See {@link #outcome()}. */
    private final Outcome outcome;

    /** See {@link #status()}. */
    private final int status;

    /** The name of a {@link ChangeRefusal}, or empty. */
    private final String reason;

    /** A failure without a definite response. */
    public HttpCallException(Outcome outcome, String message) {
        super(message);
        this.outcome = outcome;
        this.status = 0;
        this.reason = "";
    }

    HttpCallException(int status, String reason, String message) {
        super(message);
        this.outcome = status == 500 ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        this.status = status;
        this.reason = reason;
    }

    /** Whether the request may have taken effect. */
    public Outcome outcome() {
        return outcome;
    }

    /** The HTTP status of the response that ended the request; 0 if no definite response arrived. */
    public int status() {
        return status;
    }

    /** Whether the credentials were missing, wrong or insufficient. */
    public boolean isAccessDenied() {
        return status == 401 || status == 403;
    }

    /** Why the node refused an admin operation; empty for other failures and for reasons of a later release. */
    public Optional<ChangeRefusal> refusal() {
        return Arrays.stream(ChangeRefusal.values())
                .filter(known -> known.name().equals(reason))
                .findFirst();
    }
}
