package io.balsa.raft.drills.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.examples.kvstore.StallingDisk;
import io.balsa.raft.micrometer.RaftHostMeterBinder;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A process with a node and a host, which belong to different clusters. It serves their metrics at {@code /nodes} and {@code /hosts},
 * and sends requests to the groups that it leads. Each line of standard input names the next {@link Load}, and the end of the input
 * closes the process in order.
 */
final class MonitoredServer {

    static final int GROUPS = 3;

    /** The cost of a command, and how many commands each leader keeps outstanding. */
    enum Load {
        /** Cheap commands, of which every third fails. */
        STEADY(0, 3),
        SLOW(200, 1),
        BATCH(10, 500),
        /** As {@link #STEADY}, but this process returns wrong results. */
        DIVERGING(0, 3);

        final int millis;
        final int outstanding;

        Load(int millis, int outstanding) {
            this.millis = millis;
            this.outstanding = outstanding;
        }
    }

    private static final RaftConfig CONFIG = RaftConfig.builder()
            .divergenceInterval(20)
            .snapshots(
                    SnapshotConfig.builder().everyEntries(200).minLogPercent(0).build())
            .build();

    private final RaftNode node;
    private final RaftHost host;
    private final List<Member> hosts;
    private volatile Load load = Load.STEADY;

    private MonitoredServer(int id, Path data, List<Integer> nodePorts, List<Integer> hostPorts) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("nodes")
                .id(id)
                .config(CONFIG)
                .storage(FileStorage.builder(disk(data, "node")).build())
                .transport(transport(nodePorts.get(id - 1)))
                .stateMachine(new Machine());
        members(nodePorts).forEach(member -> builder.member(member.id().value(), member.address()));
        node = builder.build();
        hosts = members(hostPorts);
        host = RaftHost.builder()
                .cluster("hosts")
                .id(id)
                .config(CONFIG)
                .applyThreads(GROUPS)
                .storage(SharedFileStorage.builder(disk(data, "host")).build())
                .transport(transport(hostPorts.get(id - 1)))
                .stateMachines(group -> new Machine())
                .build();
    }

    /** Takes the id, the directory, and nine ports: three each for the metrics, the nodes and the hosts. */
    public static void main(String[] args) throws IOException {
        int id = Integer.parseInt(args[0]);
        List<Integer> ports = Stream.of(args).skip(2).map(Integer::valueOf).toList();
        new MonitoredServer(id, Path.of(args[1]), ports.subList(3, 6), ports.subList(6, 9)).run(ports.get(id - 1));
    }

    /** The file that stalls both disks of this directory while it exists. */
    static Path stallSwitch(Path data) {
        return data.resolve("stall");
    }

    private static Disk disk(Path data, String name) {
        return new StallingDisk(new NioDisk(data.resolve(name)), stallSwitch(data));
    }

    private static Transport transport(int port) {
        return HttpTransport.builder().listen("127.0.0.1:" + port).build();
    }

    private static List<Member> members(List<Integer> ports) {
        return IntStream.range(0, ports.size())
                .mapToObj(i -> Member.of(i + 1L, "http://127.0.0.1:" + ports.get(i)))
                .toList();
    }

    private void run(int metricsPort) throws IOException {
        HttpServer http = HttpServer.create();
        ScheduledExecutorService clients = Executors.newSingleThreadScheduledExecutor();
        try (node;
                host;
                JvmGcMetrics pauses = new JvmGcMetrics()) {
            node.start();
            host.start();
            if (host.groups().isEmpty()) {
                IntStream.range(0, GROUPS)
                        .forEach(group -> host.create(group, hosts).join());
            }
            serve(http, "/nodes", new RaftMeterBinder(node), new JvmMemoryMetrics(), pauses);
            serve(http, "/hosts", new RaftHostMeterBinder(host));
            System.gc(); // the series of pauses begins with the first one
            http.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), metricsPort), 0);
            http.start();
            startClient(node, clients);
            host.groups().forEach(group -> startClient(host.group(group), clients));

            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                load = Load.valueOf(line);
            }
        } finally {
            clients.shutdownNow();
            http.stop(0);
        }
    }

    private static void serve(HttpServer http, String path, MeterBinder... binders) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Stream.of(binders).forEach(binder -> binder.bindTo(registry));
        http.createContext(path, exchange -> {
            try (exchange) {
                byte[] text = registry.scrape().getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
                exchange.sendResponseHeaders(200, text.length);
                exchange.getResponseBody().write(text);
            }
        });
    }

    /** The results do not matter: the metrics report them. */
    private void startClient(RaftNode replica, ScheduledExecutorService clients) {
        AtomicInteger outstanding = new AtomicInteger();
        Runnable send = () -> {
            if (!replica.status().isLeader()) {
                return;
            }
            Load now = load;
            var unusedRead = replica.barrier();
            for (int i = outstanding.get(); i < now.outstanding; i++) {
                byte[] command = {(byte) now.millis, (byte) (i % 3)};
                outstanding.incrementAndGet();
                var _ = replica.propose(command).whenComplete((result, failure) -> outstanding.decrementAndGet());
            }
        };
        var _ = clients.scheduleWithFixedDelay(send, 0, 100, TimeUnit.MILLISECONDS);
    }

    /** A command holds its cost in milliseconds, and a 2 if it fails. */
    private final class Machine implements StateMachine {

        @Override
        public byte[] apply(Command command) {
            byte[] data = command.data();
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Byte.toUnsignedInt(data[0]));
            while (until - System.nanoTime() > 0) {
                LockSupport.parkNanos(until - System.nanoTime());
            }
            if (data[1] == 2) {
                throw new CommandFailedException(19, "the name is taken", null);
            }
            return new byte[load == Load.DIVERGING ? 1 : 0];
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.of(out -> out.write(0));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.skipNBytes(1);
        }
    }
}
