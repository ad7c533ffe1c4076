package io.balsa.raft;

/** The request was not accepted because the node is closed, not started, failed, {@linkplain RaftHealth.Kind#STUCK stuck} or {@linkplain RaftHealth.Kind#CONTRADICTED contradicted}; see {@link #getCause}. */
public final class NodeStoppedException extends RaftException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with this message. */
    public NodeStoppedException(String message) {
        super(message, null);
    }

    /** Creates an exception with this message and cause. */
    public NodeStoppedException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public Outcome outcome() {
        return Outcome.NOT_APPLIED;
    }
}
