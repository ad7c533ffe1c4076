package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.node.ClientDirectory;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.telemetry.DroppedFrameLog;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Shares one transport between a host's groups. A frame never creates a group. Thread-safe. */
final class Multiplexer implements Transport.Receiver {

    final Transport transport;
    final Bundler bundler;
    final Liveness liveness;
    final PeerDirectory directory;
    final ClientDirectory clients;
    private final Map<Integer, GroupTransport> routes = new ConcurrentHashMap<>();
    private final AgentPool consensus;
    private final DroppedFrameLog dropped;
    private final SilentHostLog silentHosts;
    private volatile BiConsumer<NodeId, ByteBuffer> surveys = (_, _) -> {};

    Multiplexer(HostParts parts, NodeEnvironment environment, Bundler bundler, AgentPool consensus) {
        this.bundler = bundler;
        this.consensus = consensus;
        transport = parts.transport();
        liveness = new Liveness(
                environment.clock(),
                new SplittableRandom(environment.random().nextLong()),
                bundler,
                routes,
                parts.config().electionTimeout().toNanos());
        directory = new PeerDirectory(parts.self(), transport, liveness::isLive);
        clients = new ClientDirectory(parts.self(), transport, directory::hosts, directory::onDemand);
        silentHosts = new SilentHostLog(parts);
        dropped = new DroppedFrameLog(parts.self(), environment.clock());
    }

    void onSurveyRecord(BiConsumer<NodeId, ByteBuffer> handler) {
        surveys = handler;
    }

    void connect(int group, GroupTransport route) {
        routes.put(group, route);
        liveness.wakePeers(group);
    }

    void disconnect(int group, GroupTransport route) {
        if (routes.remove(group, route)) {
            liveness.wakePeers(group);
        }
    }

    void beat(Liveness.Condition own) {
        directory.linked().forEach(liveness::use);
        liveness.tick(own);
        bundler.flush();
        silentHosts.poll(directory.linked(), liveness);
    }

    @Override
    public void onFrame(NodeId from, int group, ByteBuffer payload) {
        consensus.batch(() -> receive(from, group, payload), true);
    }

    private void receive(NodeId from, int group, ByteBuffer payload) {
        if (group != Bundler.GROUP) {
            route(from, group, payload);
            return;
        }
        try {
            Bundler.read(payload.slice(), (type, id, body) -> {
                switch (type) {
                    case Bundler.FRAME -> route(from, id, body);
                    case Bundler.SIGNAL -> liveness.onSignal(from, id, body);
                    case Bundler.BEAT -> liveness.onBeat(from, body);
                    case Bundler.SURVEY -> surveys.accept(from, body);
                    default -> {} // from a later release
                }
            });
        } catch (MalformedMessageException e) {
            dropped.onDropped(from, payload.remaining(), e);
        }
    }

    private void route(NodeId from, int group, ByteBuffer payload) {
        GroupTransport route = routes.get(group);
        if (route == null) {
            liveness.reportIfAbsent(from, group);
        } else {
            route.onFrame(from, payload);
        }
    }

    @Override
    public void onUnreachable(NodeId peer) {
        consensus.batch(() -> routes.values().forEach(route -> route.onUnreachable(peer)), false);
    }

    @Override
    public void onGone(NodeId peer) {
        consensus.batch(
                () -> {
                    liveness.onGone(peer);
                    routes.values().forEach(route -> route.onGone(peer));
                },
                false);
    }
}
