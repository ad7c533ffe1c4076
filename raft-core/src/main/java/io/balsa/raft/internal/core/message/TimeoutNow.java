package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/** Asks a follower that has the leader's whole log to start an election immediately (section 3.10). */
public record TimeoutNow(long term, NodeId from, NodeId to) implements Message {}
