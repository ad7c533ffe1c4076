package io.balsa.raft.benchmarks.coordination;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.remote.RaftClient;
import java.util.function.Function;

/** A way to the coordination service: a node in this process, or a {@link RaftClient} with sockets of its own. */
public final class Connection implements AutoCloseable {

    private final Function<Coordinator.Builder, Coordinator> factory;
    private final Runnable onClose;

    private Connection(Function<Coordinator.Builder, Coordinator> factory, Runnable onClose) {
        this.factory = factory;
        this.onClose = onClose;
    }

    public static Connection to(RaftNode node) {
        return new Connection(builder -> builder.build(node), () -> {});
    }

    public static Connection to(String address) {
        RaftClient client = RaftClient.of("benchmark", address);
        return new Connection(builder -> builder.build(client.group(0)), client::close);
    }

    Coordinator open(Coordinator.Builder settings) {
        return factory.apply(settings);
    }

    @Override
    public void close() {
        onClose.run();
    }
}
