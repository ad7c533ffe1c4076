package io.balsa.raft;

/**
 * A session command ran out of retries with its outcome unknown. It may have been applied, or still may be. Pass
 * {@link #sequence} to {@link RaftSession#resolve} to retry without applying it twice. The session abandons the command once
 * {@link RaftSession#MAX_UNACKNOWLEDGED} later ones need its place.
 */
public final class UnresolvedCommandException extends RaftException {

    private static final long serialVersionUID = 1L;

    private final long sequence;

    /** Creates an exception with the sequence number and the last attempt's failure. */
    public UnresolvedCommandException(long sequence, Throwable cause) {
        super("the outcome of session command " + sequence + " is unknown", cause);
        this.sequence = sequence;
    }

    /** The command's sequence number. */
    public long sequence() {
        return sequence;
    }

    @Override
    public Outcome outcome() {
        return Outcome.UNKNOWN;
    }
}
