package io.balsa.raft;

/**
 * A failed request. The subtype determines what to do: {@link NotLeaderException} (retry at the leader),
 * {@link ProposalRefusedException} (see its reason), {@link OutcomeUnknownException} (check before retrying),
 * {@link NodeStoppedException} and {@link StateDivergedException} (use another node), or, for admin requests,
 * {@link ChangeRefusedException} (see its reason).
 *
 * <p>A {@link RaftSession} adds {@link SessionExpiredException} (open a new session),
 * {@link UnresolvedCommandException} (resolve the command), {@link SequenceReusedException} (another client uses the
 * session) and {@link ResultDroppedException} (applied, but the result is lost).
 */
public abstract sealed class RaftException extends RuntimeException
        permits NotLeaderException,
                ProposalRefusedException,
                OutcomeUnknownException,
                NodeStoppedException,
                ChangeRefusedException,
                StateDivergedException,
                SessionExpiredException,
                UnresolvedCommandException,
                SequenceReusedException,
                ResultDroppedException {

    private static final long serialVersionUID = 1L;

    RaftException(String message, @org.jspecify.annotations.Nullable Throwable cause) {
        super(message, cause);
    }

    /** Whether the request may have taken effect. */
    public abstract Outcome outcome();
}
