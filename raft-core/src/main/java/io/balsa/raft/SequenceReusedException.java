package io.balsa.raft;

import java.util.Objects;

/**
 * The session cannot use this sequence number any more. Check {@link #outcome} before proposing the command again.
 *
 * <ul>
 *   <li>Another command has used the number: two clients share the session, or it was resumed at too low a number. The
 *       other command keeps its result. Resume at a higher number, or open a new session.
 *   <li>The cluster has forgotten the session's results up to this number, to make space for more active sessions. The
 *       session remains usable.
 * </ul>
 */
public final class SequenceReusedException extends RaftException {

    private static final long serialVersionUID = 1L;

    private final long sequence;
    private final Outcome outcome;

    /** Creates an exception for this sequence number. */
    public SequenceReusedException(long sequence, Outcome outcome) {
        super(
                "sequence number " + sequence + " was already used for another command in this session,"
                        + " or the cluster has forgotten its outcome",
                null);
        this.sequence = sequence;
        this.outcome = Objects.requireNonNull(outcome, "outcome");
    }

    /** The command's sequence number. */
    public long sequence() {
        return sequence;
    }

    @Override
    public Outcome outcome() {
        return outcome;
    }
}
