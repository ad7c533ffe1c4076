package io.balsa.raft.benchmarks.coordination;

import io.balsa.raft.benchmarks.load.CoordinationClient;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link Coordinator} with default settings and one lease. */
final class BalsaClient implements CoordinationClient {

    /** The session timeout that Curator's default gets from the benchmark's ZooKeeper. */
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(40);

    private static final String LOCK = "lock";
    private static final String KEY = "key";

    private final Connection connection;
    private final Coordinator coordinator;
    private final Lease lease;

    /** Takes ownership of the connection. */
    BalsaClient(Connection connection) {
        this.connection = connection;
        coordinator = connection.open(Coordinator.builder());
        lease = Futures.await(coordinator.lease(TIME_TO_LIVE));
    }

    @Override
    public Held lock() {
        Hold hold = Futures.await(coordinator.lock(LOCK, lease, ""));
        return new Held(hold.token(), () -> Futures.await(hold.release()));
    }

    @Override
    public void write(String value) {
        Futures.await(coordinator.put(KEY, value));
    }

    @Override
    public Runnable watch(Consumer<String> onValue) {
        CompletableFuture<Void> watch =
                coordinator.watch(KEY, keys -> keys.forEach(key -> onValue.accept(key.value())));
        return () -> watch.cancel(false);
    }

    @Override
    public void close() {
        coordinator.close();
        connection.close();
    }
}
