package io.balsa.raft.drills.groups;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Dials peers at other addresses than the membership's, so that each direction of a link can have its own relay. It advertises no
 * address, because peers could use that to avoid the relay.
 *
 * @param routes the addresses to dial, from host 1 on
 */
public record RoutedTransport(Transport http, List<String> routes) implements Transport {

    @Override
    public void members(Collection<Member> peers) {
        http.members(peers.stream()
                .map(peer -> peer.withAddress(routes.get((int) peer.id().value() - 1)))
                .toList());
    }

    @Override
    public Duration reconnectTime(String address) {
        return http.reconnectTime(address);
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return http.maxFrameBytes(lane);
    }

    @Override
    public Optional<String> failure() {
        return http.failure();
    }

    @Override
    public List<String> duplicateIds() {
        return http.duplicateIds();
    }

    @Override
    public List<String> failingTasks() {
        return http.failingTasks();
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        http.start(self, receiver);
    }

    @Override
    public void send(NodeId to, Frame frame) {
        http.send(to, frame);
    }

    @Override
    public long queuedBytes(NodeId to, Lane lane) {
        return http.queuedBytes(to, lane);
    }

    @Override
    public void flush() {
        http.flush();
    }

    @Override
    public void close() {
        http.close();
    }
}
