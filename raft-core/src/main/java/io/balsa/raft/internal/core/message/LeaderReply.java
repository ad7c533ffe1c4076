package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/** The reply to a {@link LeaderProbe}. An earlier release never reports a leader. */
public record LeaderReply(NodeId from, NodeId to, boolean hasLeader) implements HistoryMessage {}
