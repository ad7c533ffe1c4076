package io.balsa.raft;

import java.util.Objects;

/**
 * The session expired, was evicted, was ended, or belongs to the time before a restore, a forced membership or a new
 * bootstrap. Its results are gone and no more of its commands will be applied.
 *
 * <p>{@link #outcome} is {@link Outcome#NOT_APPLIED} for a first attempt, and {@link Outcome#UNKNOWN} if an earlier
 * attempt may have been applied.
 */
public final class SessionExpiredException extends RaftException {

    private static final long serialVersionUID = 1L;

    private final long session;
    private final Outcome outcome;

    /** Creates an exception for this session id. */
    public SessionExpiredException(long session, Outcome outcome) {
        super("session " + session + " has expired or was closed", null);
        this.session = session;
        this.outcome = Objects.requireNonNull(outcome, "outcome");
    }

    /** The id that the session had. */
    public long session() {
        return session;
    }

    @Override
    public Outcome outcome() {
        return outcome;
    }
}
