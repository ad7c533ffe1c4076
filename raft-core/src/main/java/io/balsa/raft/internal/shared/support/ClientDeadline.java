package io.balsa.raft.internal.shared.support;

/**
 * What a remote client says about the commands that it sends.
 *
 * @param leftNanos how long the commands may wait before the log, if their results are to reach the client in time
 * @param waitedNanos how long the client's oldest command for their groups has waited, which the node cannot see by itself
 */
public record ClientDeadline(long leftNanos, long waitedNanos) {

    /** Stands for a time that the request does not state. */
    public static final long UNLIMITED_NANOS = Long.MAX_VALUE / 4;

    public static final ClientDeadline UNSTATED = new ClientDeadline(UNLIMITED_NANOS, UNLIMITED_NANOS);
}
