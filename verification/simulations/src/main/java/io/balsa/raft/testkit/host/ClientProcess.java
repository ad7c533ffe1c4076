package io.balsa.raft.testkit.host;

import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.client.Environment;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.testkit.world.World;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The clock, thread and connections of one remote client of simulated hosts. */
final class ClientProcess implements Environment {

    private final World world;
    private final HostEndpoints endpoints;
    private final long clockOffsetNanos;
    private boolean killed;

    ClientProcess(HostCluster cluster, HostEndpoints endpoints, long clockOffsetNanos) {
        world = cluster.world;
        this.endpoints = endpoints;
        this.clockOffsetNanos = clockOffsetNanos;
    }

    /** The client's thread runs nothing more. */
    void kill() {
        killed = true;
    }

    @Override
    public long nanoTime() {
        return world.nowNanos() + clockOffsetNanos;
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        world.in(delayNanos, () -> {
            if (!killed) {
                task.run();
            }
        });
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        return endpoints.exchange(endpoint, batch, timeoutNanos, Optional.empty(), onReplies, onEnd);
    }

    @Override
    public Runnable sendCommands(
            URI address,
            byte[] batch,
            long timeoutNanos,
            ClientDeadline clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        return endpoints.exchange(address, batch, timeoutNanos, Optional.of(clientDeadline), onReplies, onEnd);
    }
}
