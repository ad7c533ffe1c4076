package io.balsa.raft;

/**
 * The command was appended or forwarded, but this server stopped or lost leadership, its leader or the leader's reply
 * before learning the outcome. The command may have been applied, or still may be. Retry only if it is idempotent.
 */
public final class OutcomeUnknownException extends RaftException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with this message. */
    public OutcomeUnknownException(String message) {
        super(message, null);
    }

    /** Creates an exception with this message and cause. */
    public OutcomeUnknownException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public Outcome outcome() {
        return Outcome.UNKNOWN;
    }
}
