package io.balsa.raft;

/**
 * Thrown by a state machine that finds its own files, or the contents of a snapshot, corrupt. The node then replaces the corrupt
 * copy instead of stopping. It also recognizes this exception as the cause of another one.
 *
 * <p>From a method of a {@link DurableStateMachine}, from its snapshot writer or from a query, it makes the node rebuild the
 * database from the newest snapshot and the log. From {@code restore}, it makes the node fetch another snapshot from a peer; the
 * state must then be unchanged.
 *
 * <p>Throw it only for a fault of this node's copy, never for an error that a command causes on every node.
 */
public final class CorruptStateException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** Reports corruption. The node logs the message, and shows it in its health. */
    public CorruptStateException(String message) {
        super(message);
    }

    /** Reports corruption, with the database's own exception as the cause. */
    public CorruptStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
