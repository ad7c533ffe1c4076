package io.balsa.raft;

/**
 * The state machine threw while it applied committed entries, which stopped the node. The cause is the original exception.
 * The entries stay in the log, so a restart applies them again.
 */
public final class ApplyFailedException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** The first suspect index. */
    private final long firstIndex;

    /** The last suspect index. */
    private final long lastIndex;

    /** A failure of the entry at this index. {@link StateMachine#applyAll} throws it to identify a command. */
    public ApplyFailedException(long index, Throwable cause) {
        this(index, index, cause);
    }

    /** A failure somewhere in this inclusive range. */
    public ApplyFailedException(long firstIndex, long lastIndex, Throwable cause) {
        super(
                "the state machine failed at index " + firstIndex + (lastIndex == firstIndex ? "" : " to " + lastIndex)
                        + ": " + cause + "; fix the cause and restart the node, which retries the entry",
                cause);
        this.firstIndex = firstIndex;
        this.lastIndex = lastIndex;
    }

    /** The index of the failed entry, or the first index of a batch that failed as a whole. */
    public long firstIndex() {
        return firstIndex;
    }

    /** The index of the failed entry, or the last index of a batch that failed as a whole. */
    public long lastIndex() {
        return lastIndex;
    }
}
