package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Delivers the chunks of a snapshot again just after the follower acknowledged entries that come after it. */
final class LateSnapshots {

    private static final double CHANCE = 0.25; // for each such acknowledgement
    private static final long MAX_GAP_NANOS = 20_000_000;

    private final World world;
    private final SimulatedNetwork network;
    private final Draws draws;
    // by follower and offset
    private final Map<NodeId, NavigableMap<Long, InstallSnapshot>> transfers = new TreeMap<>();

    LateSnapshots(World world, SimulatedNetwork network, Draws draws) {
        this.world = world;
        this.network = network;
        this.draws = draws;
    }

    void onSent(Message message) {
        if (message instanceof InstallSnapshot chunk && chunk.data().size() > 0) {
            NavigableMap<Long, InstallSnapshot> chunks = transfers.computeIfAbsent(chunk.to(), _ -> new TreeMap<>());
            chunks.values()
                    .removeIf(earlier ->
                            earlier.snapshot().index() != chunk.snapshot().index());
            chunks.put(chunk.offset(), chunk);
        } else if (message instanceof AppendEntriesAccepted reply) {
            NavigableMap<Long, InstallSnapshot> chunks = transfers.get(reply.from());
            if (chunks != null
                    && reply.matchIndex()
                            > chunks.firstEntry().getValue().snapshot().index()
                    && draws.chance(CHANCE)) {
                transfers.remove(reply.from());
                redeliver(chunks.values());
            }
        }
    }

    private void redeliver(Collection<InstallSnapshot> chunks) {
        long delay = 0;
        for (InstallSnapshot chunk : chunks) {
            world.in(delay, () -> network.redeliver(chunk));
            delay += draws.between(1, MAX_GAP_NANOS);
        }
    }
}
