package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/** Asks a peer whether it has a live leader (ADR 134). Like a {@link LevelProbe}, it is sent without a header. */
public record LeaderProbe(NodeId from, NodeId to) implements HistoryMessage {}
