package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Reports a node's hash to the leader at a <em>checkpoint</em>, a log index at which the servers compare their results.
 * Deterministic state machines all report the same hash.
 *
 * @param index the checkpoint
 * @param hash the rolling hash of all entries up to it, and of their results
 * @param incarnation a number that changes whenever the sender restarts or its state is replaced
 */
public record HashReport(long term, NodeId from, NodeId to, long index, long hash, long incarnation)
        implements NodeMessage {}
