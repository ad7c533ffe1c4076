package io.balsa.raft.benchmarks.database;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.benchmarks.measure.Machine;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Directories;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.OutputFile;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Option;

/** {@code records}: what the library and an adapter add to a database's own cost of applying commands. */
@Command(
        name = "records",
        description =
                "Compares a node's apply throughput on SQLite and RocksDB with that of the same batches applied directly."
                        + " Each command reads and overwrites one of 100,000 keys with 128 bytes.")
public final class RecordsCommand implements Callable<Integer> {

    private static final String THROUGHPUT = "commands/s of apply time";
    private static final int KEYS = 100_000;
    private static final int COMMAND_BYTES = 128;

    enum Database {
        SQLITE,
        ROCKSDB
    }

    @Option(names = "--databases", split = ",", description = "Any of: sqlite, rocksdb.")
    private List<Database> databases = List.of(Database.values());

    @Option(
            names = "--burst",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Commands proposed at once; the node forms the batches.")
    private List<Integer> bursts = List.of(1, 64, 1024);

    @Option(
            names = "--sessions",
            split = ",",
            converter = Numbers.Natural.class,
            description = "Sessions that share the commands; 0 for plain proposals.")
    private List<Integer> sessionCounts = List.of(0, 16);

    @Option(
            names = "--rounds",
            converter = Numbers.Positive.class,
            description = "Measured rounds, after one to warm up.")
    private int roundCount = 5;

    @Option(names = "--round-time", paramLabel = "TIME", description = "Length of a round.")
    private Duration roundTime = Duration.ofSeconds(1);

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory for temporary files.")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--json",
            converter = OutputFile.class,
            paramLabel = "FILE",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Write every round, medians and ratios.")
    private Optional<Path> json = Optional.empty();

    private final Rounds rounds = new Rounds(List.of(THROUGHPUT), 1);
    private final SplittableRandom random = new SplittableRandom(1);

    @Override
    public Integer call() throws Exception { // naming RocksDB here would make every command need its jar
        System.out.println("machine: " + Machine.facts());
        Files.createDirectories(dir);
        for (Database database : databases) {
            Path home = Files.createTempDirectory(dir, "balsa-benchmark-");
            Path path = home.resolve("direct");
            try (DirectDatabase direct =
                    database == Database.SQLITE ? new DirectDatabase.Sqlite(path) : new DirectDatabase.Rocks(path)) {
                Setting setting = Setting.of("database", database.name().toLowerCase(Locale.ROOT));
                measure(setting, new PairedMachine(direct.adapter(home.resolve("adapter")), direct), home);
            } finally {
                Directories.delete(home);
            }
        }
        new Report(List.of("direct", "balsa"), Optional.of("direct"), List.of(THROUGHPUT), rounds.measurements())
                .publish(json, Map.of("machine", Machine.facts()));
        return 0;
    }

    private void measure(Setting setting, PairedMachine machine, Path home) throws IOException, InterruptedException {
        HttpTransport transport = HttpTransport.builder().listen("127.0.0.1:0").build();
        transport.bind();
        try (RaftNode node = RaftNode.builder()
                .cluster("benchmark")
                .id(1)
                .member(1, "http://" + transport.address())
                .stateMachine(machine)
                .storage(FileStorage.open(home.resolve("raft")))
                .transport(transport)
                .build()) {
            node.start();
            node.awaitLeader().join();
            for (int count : sessionCounts) {
                List<RaftSession> sessions = Stream.generate(
                                () -> RaftSession.open(node.sessions(), 1L << 40, SessionRetry.never())
                                        .join())
                        .limit(count)
                        .toList();
                for (int burst : bursts) {
                    runRounds(setting.and("sessions", count).and("burst", burst), () -> {
                        propose(node, sessions, burst);
                        return node.read(ReadPolicy.LINEARIZABLE, machine::totals)
                                .join();
                    });
                }
            }
        }
    }

    private void propose(RaftNode node, List<RaftSession> sessions, int count) {
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] command = new byte[COMMAND_BYTES];
            random.nextBytes(command);
            ByteBuffer.wrap(command).putLong(random.nextInt(KEYS));
            results.add(
                    sessions.isEmpty()
                            ? node.propose(command)
                            : sessions.get(i % sessions.size()).propose(command));
        }
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)).join();
    }

    private void runRounds(Setting setting, Supplier<PairedMachine.Totals> burst)
            throws IOException, InterruptedException {
        for (int round = 0; round <= roundCount; round++) {
            PairedMachine.Totals before = burst.get();
            PairedMachine.Totals after;
            long start = System.nanoTime();
            do {
                after = burst.get();
            } while (System.nanoTime() - start < roundTime.toNanos());
            double commands = (double) (after.commands() - before.commands());
            double batch = commands / (after.batches() - before.batches());
            double direct = 1e9 * commands / (after.directNanos() - before.directNanos());
            double adapter = 1e9 * commands / (after.adapterNanos() - before.adapterNanos());
            rounds.add(round, "direct", setting, () -> values(direct, batch));
            rounds.add(round, "balsa", setting, () -> values(adapter, batch));
        }
    }

    private static Map<String, Double> values(double throughput, double batch) {
        return new TreeMap<>(Map.of(THROUGHPUT, throughput, "commands per batch", batch));
    }
}
