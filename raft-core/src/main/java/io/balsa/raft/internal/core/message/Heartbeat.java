package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The leader's periodic message, which asserts its leadership and carries the commit index.
 *
 * @param leaderCommit the leader's commit index, capped at the follower's match index
 * @param round increases with each round of heartbeats. A reply that echoes it was sent after the round began, which is
 *     what a read waits for (section 6.4)
 */
public record Heartbeat(long term, NodeId from, NodeId to, long leaderCommit, long round) implements Message {}
