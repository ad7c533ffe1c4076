package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Asks a peer at which address a third node serves clients, or gives the reply (ADR 166). It travels in {@link
 * ReleasedEncodings#ADDRESS_GROUP}.
 *
 * @param address empty in the question
 */
public record AddressLookup(NodeId node, String address) {}
