package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Fails one command while the cluster goes on. A state machine throws it from {@link StateMachine#apply}, and only for a
 * failure that every replica has. The library undoes the command's writes to SQLite and, from library level 6, to tables and RocksDB. The
 * state machine must undo any other change first. The proposer gets a {@link ProposalRefusedException} with the
 * reason {@link ProposalRefusedException.Reason#INVALID}, and this exception as its cause. A proposer in another
 * process gets a copy with the code and the message. {@code TypedClient.call} throws it directly.
 *
 * <p>Only the {@link #code} is compared between replicas and kept for a session's retry.
 */
public final class CommandFailedException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** The stable code. */
    private final int code;

    /**
     * Creates an exception with this code, message and cause.
     *
     * @param code from 1 to 65,535, and the same on every replica; the library uses 0 for a command that has thrown another exception, or was skipped
     */
    @SuppressWarnings("exports") // applications need not read the annotation
    public CommandFailedException(int code, String message, @Nullable Throwable cause) {
        super(message, cause);
        if (code < 0 || code > Character.MAX_VALUE) {
            throw new IllegalArgumentException("a failure code must be from 0 to 65535, but got " + code);
        }
        this.code = code;
    }

    /** The kind of failure, as the state machine defines it; 0 if the command has thrown another exception, or was skipped. */
    public int code() {
        return code;
    }
}
