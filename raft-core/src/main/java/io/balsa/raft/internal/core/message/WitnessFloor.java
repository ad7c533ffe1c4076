package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * A witness asks its leader how much of the log it may drop, or the leader replies.
 *
 * @param index {@link #QUESTION}, or a committed index that the other members have stored
 */
public record WitnessFloor(long term, NodeId from, NodeId to, long index) implements NodeMessage {

    /** The index of a question. */
    public static final long QUESTION = 0;
}
