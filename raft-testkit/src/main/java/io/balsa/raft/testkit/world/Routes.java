package io.balsa.raft.testkit.world;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Addressing;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The state that decides whether a {@link DialingTransport} can connect: the listening processes, the IP addresses and the partitions. */
public final class Routes {

    final World world;
    final SimulatedNetwork network;
    final Addressing addressing;
    final Draws draws;
    private final Map<NodeId, DialingTransport> listeners = new TreeMap<>();
    private final Map<NodeId, Integer> moves = new TreeMap<>();

    public Routes(World world, SimulatedNetwork network, Addressing addressing, Draws draws) {
        this.world = world;
        this.network = network;
        this.addressing = addressing;
        this.draws = draws;
    }

    void listen(NodeId id, DialingTransport transport) {
        listeners.put(id, transport);
    }

    Optional<DialingTransport> listenerOn(NodeId id) {
        return Optional.ofNullable(listeners.get(id)).filter(DialingTransport::isRunning);
    }

    /** A number that stands for the IP address to which the machine's name resolves now. */
    int lookUp(NodeId id) {
        return moves.getOrDefault(id, 0);
    }

    /** Gives a machine that is down another IP address. Does nothing unless its peers know it by name. */
    public void move(NodeId id) {
        if (addressing == Addressing.NAME) {
            moves.merge(id, 1, Integer::sum);
        }
    }

    boolean isPartitioned(NodeId from, NodeId to) {
        return !network.isOpen(SimulatedNetwork.link((int) from.value(), (int) to.value()));
    }
}
