package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.ProposalRefusedException.Reason;

/** A codec of the library has not validated a command, because the heap could not hold it. The command may well be valid. */
public final class HeapShortageException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** @param reason {@code TOO_LARGE} if the command can never fit, or else {@code OVERLOADED} */
    public HeapShortageException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
