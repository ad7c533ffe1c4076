package io.balsa.raft.benchmarks.coordination;

import io.balsa.raft.benchmarks.load.CoordinationClient;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LockLoad;
import io.balsa.raft.benchmarks.load.NotificationLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the coordination loads of one process. Their clients stay connected from one load to the next. Not thread-safe. */
public final class CoordinationLoads implements AutoCloseable {

    private final Supplier<CoordinationClient> newClient;
    private final Supplier<Connection> newConnection;
    private final List<CoordinationClient> clients = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private @Nullable WatchedWrites watchedWrites;

    private CoordinationLoads(Supplier<CoordinationClient> newClient, Supplier<Connection> newConnection) {
        this.newClient = newClient;
        this.newConnection = newConnection;
    }

    public static CoordinationLoads onBalsa(Supplier<Connection> newConnection) {
        return new CoordinationLoads(() -> new BalsaClient(newConnection.get()), newConnection);
    }

    public static CoordinationLoads onPeer(Supplier<CoordinationClient> newClient) {
        return new CoordinationLoads(newClient, () -> {
            throw new IllegalStateException("only Balsa runs watched writes");
        });
    }

    /** Takes {@code locks CLIENTS}, {@code notifications PAUSE} or {@code writes CONCURRENCY KEYS WATCHES}. */
    public Load create(List<String> words) {
        return switch (words.get(0)) {
            case "locks" -> new LockLoad(first(Integer.parseInt(words.get(1)), clients, newClient));
            case "notifications" -> {
                List<CoordinationClient> pair = first(2, clients, newClient);
                yield new NotificationLoad(pair.get(0), pair.get(1), Duration.parse(words.get(1)));
            }
            case "writes" -> {
                List<Connection> pair = first(2, connections, newConnection);
                watchedWrites = new WatchedWrites(
                        pair.get(0),
                        pair.get(1),
                        Integer.parseInt(words.get(1)),
                        Integer.parseInt(words.get(2)),
                        Watches.valueOf(words.get(3)));
                yield watchedWrites;
            }
            default -> throw new IllegalStateException("unknown load " + words);
        };
    }

    private static <T> List<T> first(int count, List<T> pool, Supplier<T> factory) {
        while (pool.size() < count) {
            pool.add(factory.get());
        }
        return List.copyOf(pool.subList(0, count));
    }

    /** Answers {@code watch-result}, after a load of watched writes has stopped. */
    public String reply(String request) {
        if (!request.equals("watch-result") || watchedWrites == null) {
            throw new IllegalStateException("unexpected request '" + request + "'");
        }
        return watchedWrites.result().toLine();
    }

    @Override
    public void close() {
        clients.forEach(CoordinationClient::close);
        connections.forEach(Connection::close);
    }
}
