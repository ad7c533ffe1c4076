package io.balsa.raft.benchmarks.watch;

import io.balsa.raft.RaftNode;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Directories;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.OutputFile;
import io.balsa.raft.benchmarks.watch.WatchedStore.Client;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Option;

/** {@code watches}: the delay from a write until its remote watcher knows, with one node and its clients in this process. */
@Command(name = "watches", description = "The delay of a change among many remote watches.")
public final class WatchesCommand implements Callable<Integer> {

    private static final String CLUSTER = "benchmark";
    private static final String MEDIAN = "delay p50 ms";
    private static final String P90 = "delay p90 ms";
    private static final String P99 = "delay p99 ms";
    private static final List<String> SHOWN = List.of(MEDIAN, P90, P99);
    private static final int CREATED_AT_ONCE = 50;
    private static final int PATIENCE_SECONDS = 60;

    @Option(
            names = "--watches",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Numbers of watches, each of another query.")
    private List<Integer> sizes = List.of(200, 10_000);

    @Option(names = "--clients", converter = Numbers.Positive.class, description = "Clients that share the watches.")
    private int clientCount = 40;

    @Option(names = "--rate", converter = Numbers.Positive.class, description = "Measured writes a second.")
    private int rate = 100;

    @Option(
            names = "--seconds",
            converter = Numbers.Positive.class,
            description = "Length of the warm-up, and of the measurement. Clients renew their watches every 3 seconds.")
    private int seconds = 6;

    @Option(
            names = "--json",
            converter = OutputFile.class,
            paramLabel = "FILE",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Write the results.")
    private Optional<Path> json = Optional.empty();

    private final Random random = new Random(1);
    private long version;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rounds results = new Rounds(SHOWN, 1);
        for (WatchedStore store : WatchedStore.values()) {
            for (int size : sizes) {
                results.add(1, store.toString(), Setting.of("watches", size), () -> measure(store, size));
            }
        }
        List<String> subjects =
                Stream.of(WatchedStore.values()).map(WatchedStore::toString).toList();
        new Report(subjects, Optional.empty(), SHOWN, results.measurements())
                .publish(json, Map.of("command", "watches"));
        return 0;
    }

    private Map<String, Double> measure(WatchedStore store, int size) throws IOException, InterruptedException {
        Path dir = Files.createTempDirectory("balsa-benchmark-");
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster(CLUSTER)
                        .id(1)
                        .member(1, "local")
                        .stateMachine(store.newStateMachine())
                        .storage(FileStorage.open(dir))
                        .transport(network.transport())
                        .build()) {
            node.start();
            var _ = node.awaitLeader().join();
            try (RaftEndpoint endpoint =
                    RaftEndpoint.builder(node).listen("127.0.0.1:0").start()) {
                return measure(store, size, endpoint.uri().toString());
            }
        } finally {
            Directories.delete(dir);
        }
    }

    private Map<String, Double> measure(WatchedStore store, int size, String endpoint) throws InterruptedException {
        List<RaftClient> connections = Stream.generate(() -> RaftClient.of(CLUSTER, endpoint))
                .limit(clientCount + 1)
                .toList();
        List<Client> clients = connections.stream()
                .map(connection -> store.connect(connection.group(0)))
                .toList();
        try {
            Client writer = clients.get(clientCount);
            create(writer, size);
            List<Watcher> watchers = watch(clients.subList(0, clientCount), size);
            warmUp(writer, watchers);
            List<Long> delays = write(writer, watchers);
            Map<String, Double> values = new LinkedHashMap<>();
            values.put(MEDIAN, delays.get(delays.size() / 2) / 1e6);
            values.put(P90, delays.get(delays.size() * 9 / 10) / 1e6);
            values.put(P99, delays.get(delays.size() * 99 / 100) / 1e6);
            return values;
        } finally {
            clients.forEach(Client::close);
            connections.forEach(RaftClient::close);
        }
    }

    private static void create(Client writer, int size) {
        List<CompletableFuture<?>> created = new ArrayList<>();
        for (int service = 0; service < size; service++) {
            created.add(writer.create(service));
            if (service >= CREATED_AT_ONCE) {
                var _ = created.get(service - CREATED_AT_ONCE).join();
            }
        }
        created.forEach(CompletableFuture::join);
    }

    private static List<Watcher> watch(List<Client> clients, int size) {
        List<Watcher> watchers = new ArrayList<>();
        List<CompletableFuture<Long>> started = new ArrayList<>();
        for (int service = 0; service < size; service++) {
            Watcher watcher = new Watcher();
            watchers.add(watcher);
            started.add(watcher.delayOf(0, System.nanoTime()));
            var _ = clients.get(service % clients.size()).watch(service, watcher::onVersion);
        }
        started.forEach(CompletableFuture::join);
        return watchers;
    }

    private void warmUp(Client writer, List<Watcher> watchers) {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(seconds)) {
            var _ = change(writer, watchers).join();
        }
    }

    /** Writes on a schedule, so that a slow change does not hold back the next ones. Returns the sorted delays. */
    private List<Long> write(Client writer, List<Watcher> watchers) throws InterruptedException {
        List<CompletableFuture<Long>> delays = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (int i = 0; i < seconds * rate; i++) {
            long dueNanos = startNanos + TimeUnit.SECONDS.toNanos(i) / rate;
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            delays.add(change(writer, watchers));
        }
        return delays.stream().map(CompletableFuture::join).sorted().toList();
    }

    /** Writes to a random service, and completes with the delay in nanoseconds. */
    private CompletableFuture<Long> change(Client writer, List<Watcher> watchers) {
        int service = random.nextInt(watchers.size());
        CompletableFuture<Long> delay = watchers.get(service).delayOf(++version, System.nanoTime());
        return writer.write(service, version).thenCompose(written -> delay);
    }

    /** The writes to one service that its watcher has yet to see. Thread-safe. */
    private static final class Watcher {

        private record Write(long version, long startNanos, CompletableFuture<Long> delayNanos) {}

        private final Queue<Write> unseen = new ConcurrentLinkedQueue<>();

        CompletableFuture<Long> delayOf(long version, long startNanos) {
            Write write = new Write(version, startNanos, new CompletableFuture<>());
            unseen.add(write);
            return write.delayNanos.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }

        /** A watch may skip versions. */
        void onVersion(long version) {
            long nowNanos = System.nanoTime();
            for (Write write = unseen.peek(); write != null && write.version <= version; write = unseen.peek()) {
                unseen.remove().delayNanos.complete(nowNanos - write.startNanos);
            }
        }
    }
}
