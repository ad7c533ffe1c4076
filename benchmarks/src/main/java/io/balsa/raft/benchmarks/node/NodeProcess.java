package io.balsa.raft.benchmarks.node;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.benchmarks.measure.SyncMeter;
import io.balsa.raft.benchmarks.service.OrderMachine;
import io.balsa.raft.benchmarks.support.BenchmarkTls;
import io.balsa.raft.benchmarks.support.TimedMachine;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLoggers;
import io.balsa.raft.event.FileRotation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The main class of a process under test. It parses arguments by hand because startup time is measured. */
public final class NodeProcess {

    private final Subject subject;
    private final int id;
    private final List<Integer> ports;
    private final Path dir;
    private final Duration syncDelay;
    private final Set<NodeOption> options = EnumSet.noneOf(NodeOption.class);

    private NodeProcess(String... arguments) {
        subject = Subject.valueOf(arguments[0]);
        id = Integer.parseInt(arguments[1]);
        ports = Stream.of(arguments[2].split(",")).map(Integer::valueOf).toList();
        dir = Path.of(arguments[3]);
        syncDelay = Duration.parse(arguments[4]);
        for (int i = 5; i < arguments.length; i++) {
            options.add(NodeOption.valueOf(arguments[i]));
        }
    }

    /** The arguments for {@link #main}. */
    public static List<String> arguments(
            Subject subject, int id, List<Integer> ports, ServerFiles files, Set<NodeOption> options) {
        List<String> arguments = new ArrayList<>(List.of(
                subject.name(),
                String.valueOf(id),
                ports.stream().map(String::valueOf).collect(Collectors.joining(",")),
                files.dir().toString(),
                files.syncDelay().toString()));
        options.forEach(option -> arguments.add(option.name()));
        return arguments;
    }

    /** Where a process writes, and how long it holds each sync. */
    public record ServerFiles(Path dir, Duration syncDelay) {}

    /** Runs until the parent ends it, or itself. */
    public static void main(String[] args) throws IOException, InterruptedException {
        exitOnFailure();
        new NodeProcess(args).run();
        System.exit(0);
    }

    /** Ends the process if the calling thread fails. A subject's threads would keep it alive, and its parent waiting. */
    private static void exitOnFailure() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            System.exit(1);
        });
    }

    private void run() throws IOException, InterruptedException {
        // The JDK's HTTP server reads this once, before the first server is made.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        SyncMeter meter = new SyncMeter(syncDelay);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Server server = open(new ServerSetup(id, ports, dir, config(), meter, options))) {
            new Conversation(server, meter).hold(in, System.out);
        }
    }

    private RaftConfig config() {
        RaftConfig.Builder config = RaftConfig.builder().leaseReads(options.contains(NodeOption.LEASE_READS));
        if (subject.hasGrowingLog()) {
            config.snapshots(
                    SnapshotConfig.builder().everyEntries(0).everyBytes(0).build());
        }
        if (options.contains(NodeOption.FORWARDING)) {
            config.forwardProposals(true);
        }
        if (options.contains(NodeOption.LARGE_COMMANDS)) {
            config.maxCommandBytes(NodeOption.LARGEST_COMMAND_BYTES);
        }
        if (options.contains(NodeOption.QUEUE_LIMIT)) {
            config.maxQueueDelay(Duration.ofSeconds(1));
        }
        if (subject == Subject.BALSA_DELAYED) {
            config.batching(new BatchConfig(10, 1024, Duration.ofMillis(10)));
        } else if (subject == Subject.BALSA_ONE_BY_ONE) {
            config.pipelining(new PipelineConfig(1, 1_000_000));
        }
        return config.build();
    }

    private Server open(ServerSetup setup) throws IOException {
        Path database = dir.resolveSibling(dir.getFileName() + ".db");
        if (options.contains(NodeOption.SCANS)) {
            return new QueryServer(setup, database);
        }
        if (options.contains(NodeOption.ORDERS_IN_STATE)) {
            return new OrderServer(setup, OrderMachine.withState());
        }
        if (options.contains(NodeOption.ORDERS_IN_TABLE)) {
            return new OrderServer(setup, OrderMachine.withTable());
        }
        if (options.contains(NodeOption.ORDERS_IN_PROTOBUF)) {
            return new OrderServer(setup, OrderMachine.withProtobuf());
        }
        if (options.contains(NodeOption.SQLITE_ROWS)) {
            return new RaftServer(setup, defaults -> defaults.stateMachine(LargeRows.inSqlite(database)));
        }
        if (options.contains(NodeOption.ROCKSDB_ROWS)) {
            return new RaftServer(setup, defaults -> defaults.stateMachine(LargeRows.inRocksDb(database)));
        }
        return switch (subject) {
            case BALSA, BALSA_GROWING, BALSA_DELAYED, BALSA_ONE_BY_ONE ->
                new RaftServer(setup, UnaryOperator.identity());
            case BALSA_TLS, BALSA_GROWING_TLS ->
                new RaftServer(
                        setup,
                        Optional.of(BenchmarkTls.create(dir.resolveSibling(dir.getFileName() + ".secret"))),
                        UnaryOperator.identity());
            case BALSA_LOGGING ->
                new RaftServer(
                        setup,
                        defaults -> defaults.events(EventLoggers.json(
                                EventLevel.INFO, dir.resolveSibling("events-" + id + ".log"), FileRotation.USUAL)));
            case BALSA_SILENT -> new RaftServer(setup, defaults -> defaults.metrics(false));
            case BALSA_TIMED -> new RaftServer(setup, defaults -> defaults.stateMachine(new TimedMachine()));
            case HOST -> new HostServer(setup);
            case JGROUPS_RAFT, JGROUPS_RAFT_TLS, SOFA_JRAFT, SOFA_JRAFT_TLS, RATIS, RATIS_TLS ->
                Peers.find().orElseThrow().open(subject, setup);
            case NULL, NULL_EAGER, SYNC_ONLY -> id == 1 ? new NullLeader(subject, setup) : new NullFollower(setup);
        };
    }
}
