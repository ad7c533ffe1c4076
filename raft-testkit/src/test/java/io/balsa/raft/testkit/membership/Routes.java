package io.balsa.raft.testkit.membership;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a dial finds: the process that listens on each machine, the machine's IP address, and the partitions on the way. */
final class Routes {

    final Addressing addressing;
    final Draws draws;

    private final Cluster cluster;
    private final Map<NodeId, DialingTransport> listeners = new TreeMap<>();
    private final Map<NodeId, Integer> moves = new TreeMap<>();

    Routes(Cluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws("routes");
        addressing = Addressing.draw(draws);
    }

    void listen(NodeId id, DialingTransport transport) {
        listeners.put(id, transport);
    }

    Optional<DialingTransport> listenerOn(NodeId id) {
        return Optional.ofNullable(listeners.get(id)).filter(DialingTransport::isRunning);
    }

    /** Stands for the IP address that a lookup of the machine's name returns now. */
    int lookUp(NodeId id) {
        return moves.getOrDefault(id, 0);
    }

    /** Gives a machine that is down another IP address. Does nothing unless its peers know it by name. */
    void move(NodeId id) {
        if (addressing == Addressing.NAME) {
            moves.merge(id, 1, Integer::sum);
        }
    }

    boolean isPartitioned(NodeId from, NodeId to) {
        return !cluster.network.isOpen(SimulatedNetwork.link((int) from.value(), (int) to.value()));
    }
}
