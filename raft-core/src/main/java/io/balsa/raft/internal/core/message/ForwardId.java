package io.balsa.raft.internal.core.message;

/**
 * Identifies a forwarded proposal uniquely among those that one follower forwards.
 *
 * @param incarnation a random number for the follower's incarnation, so that ids from before a restart never match
 * @param number the proposal's sequence number within that incarnation; positive and increasing, with gaps
 */
public record ForwardId(long incarnation, long number) {

    public ForwardId {
        if (number < 1) {
            throw new IllegalArgumentException("proposals are numbered from 1, not " + number);
        }
    }
}
