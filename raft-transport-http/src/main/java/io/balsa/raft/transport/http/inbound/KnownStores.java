package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The store id that each peer last presented. A peer that returns with another id has lost its log and votes. The
 * consensus core handles that; this class only lets the transport warn the operator. Thread-safe.
 */
final class KnownStores {

    private static final int MAX_PEERS = 1024;

    private final Map<NodeId, Long> stores = new LinkedHashMap<>(); // least recently heard first

    /** Records a peer's store id, and returns whether it differs from the previous one. */
    synchronized boolean recordAndDetectChange(NodeIdentity peer) {
        Long known = stores.remove(peer.node());
        if (stores.size() == MAX_PEERS) {
            stores.remove(stores.keySet().iterator().next());
        }
        stores.put(peer.node(), peer.storeId());
        return known != null && known != peer.storeId();
    }
}
