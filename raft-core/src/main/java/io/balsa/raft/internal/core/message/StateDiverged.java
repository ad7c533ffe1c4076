package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Reports that a server's state machine differs from the majority's. The leader sends it to that server, which then
 * quarantines itself: it applies no more entries and serves no reads. That server sends the same report back as its
 * reply, and also sends it to every later leader.
 *
 * @param incarnation the server's {@link HashReport#incarnation} when it diverged; the message applies only to that
 *     incarnation
 * @param server the diverged server
 * @param index the checkpoint at which the divergence was found
 * @param firstIndex a lower bound on the first entry with a different result
 * @param lastIndex an upper bound on that entry
 */
public record StateDiverged(
        long term, NodeId from, NodeId to, long incarnation, NodeId server, long index, long firstIndex, long lastIndex)
        implements NodeMessage {}
