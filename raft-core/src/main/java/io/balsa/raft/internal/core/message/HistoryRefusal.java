package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/** Says that the logs of the two servers come from different bootstraps of the cluster. It is always sent with a header. */
public record HistoryRefusal(NodeId from, NodeId to) implements HistoryMessage {}
