package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Asks where the leader's log ends. A follower sends it if it does not know how many entries it lost.
 * Older releases drop this message.
 *
 * @param id random, so that a reply to an earlier incarnation of the sender is not mistaken for a current one
 */
public record RepairRequest(long term, NodeId from, NodeId to, long id) implements Message {}
