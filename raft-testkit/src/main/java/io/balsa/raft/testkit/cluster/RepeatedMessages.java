package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A network fault that keeps delivering the last messages of stopped servers, as a transport that retries might. */
final class RepeatedMessages {

    private record Key(NodeId from, NodeId to, Class<?> kind) {}

    private final World world;
    private final SimulatedNetwork network;
    private final Map<Key, Message> lastSent = new LinkedHashMap<>();
    private int episode;

    RepeatedMessages(World world, SimulatedNetwork network) {
        this.world = world;
        this.network = network;
    }

    /** Remembers each link's last message of every kind that can restart an election timer. */
    void onSent(Message message) {
        if (message instanceof AppendEntries
                || message instanceof Heartbeat
                || message instanceof InstallSnapshot
                || message instanceof RequestVote) {
            lastSent.put(new Key(message.from(), message.to(), message.getClass()), message);
        }
    }

    /** Repeats the last messages of these servers at this interval for as long as the check runs. */
    boolean during(List<SimulatedServer> senders, long intervalNanos, BooleanSupplier check) {
        List<NodeId> ids = senders.stream().map(SimulatedServer::id).toList();
        world.log("nemesis", () -> "repeats the last messages of " + senders);
        repeat(
                lastSent.values().stream()
                        .filter(message -> ids.contains(message.from()))
                        .toList(),
                intervalNanos,
                episode);
        boolean result = check.getAsBoolean();
        episode++;
        return result;
    }

    private void repeat(List<Message> messages, long intervalNanos, int ofEpisode) {
        world.in(intervalNanos, () -> {
            if (ofEpisode == episode) {
                messages.forEach(network::redeliver);
                repeat(messages, intervalNanos, ofEpisode);
            }
        });
    }
}
