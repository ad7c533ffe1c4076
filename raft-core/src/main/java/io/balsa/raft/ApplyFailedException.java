package io.balsa.raft;

/**
 * Locates the exception with which a state machine stopped its node. {@link RaftNode#terminated} reports the state machine's
 * own exception, with this one added as suppressed. The entries stay in the log, so a restart applies them again.
 *
 * <p>If you override {@code applyAll}, only the batch's range of indexes is known, unless that method iterates with {@code
 * commands.forEach} or throws this exception itself.
 */
public final class ApplyFailedException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** The first suspect index. */
    private final long firstIndex;

    /** The last suspect index. */
    private final long lastIndex;

    /** A failure of the entry at this index. {@link BatchStateMachine#applyAll} throws it to identify a command. */
    public ApplyFailedException(long index, Throwable cause) {
        this(index, index);
        initCause(cause);
    }

    /** A failure somewhere in this inclusive range. */
    public ApplyFailedException(long firstIndex, long lastIndex) {
        super("the state machine failed at index " + firstIndex + (lastIndex == firstIndex ? "" : " to " + lastIndex));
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
