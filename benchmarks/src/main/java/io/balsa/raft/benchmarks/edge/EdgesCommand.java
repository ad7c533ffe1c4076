package io.balsa.raft.benchmarks.edge;

import io.balsa.raft.RaftNode;
import io.balsa.raft.benchmarks.edge.Shipments.Shipment;
import io.balsa.raft.benchmarks.measure.Machine;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Directories;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.OutputFile;
import io.balsa.raft.benchmarks.support.SoleNode;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code edges}: three commands of each {@code balsa.jar} in turns, and this build's SQLite select beside a bare one. */
@Command(name = "edges", description = "The status, log dump and snapshot rows of balsa jars, and a SQLite select.")
public final class EdgesCommand implements Callable<Integer> {

    private static final String WALL = "wall s";
    private static final String CPU = "CPU s";
    private static final List<String> COMPARED = List.of(WALL, CPU);

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME=JAR",
            description = "The builds of balsa.jar to compare; the first is the baseline.")
    private Map<String, Path> jars = new LinkedHashMap<>();

    @Option(names = "--rows", converter = Numbers.Positive.class, description = "Log entries, and rows of the table.")
    private int rows = 1_000_000;

    @Option(names = "--selects", converter = Numbers.Positive.class, description = "Selects in each turn.")
    private int selects = 100_000;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int rounds = 5;

    @Option(
            names = "--json",
            converter = OutputFile.class,
            paramLabel = "FILE",
            showDefaultValue = Help.Visibility.NEVER,
            description = "Write every round, medians and ratios.")
    private Optional<Path> json = Optional.empty();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final Rounds results = new Rounds(COMPARED, 1);

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        for (Path jar : jars.values()) {
            if (!Files.isRegularFile(jar)) {
                throw new ParameterException(spec.commandLine(), "there is no file " + jar);
            }
        }
        Path dir = Files.createTempDirectory("balsa-benchmark-");
        try {
            compareStatus(dir);
            compareFiles(dir);
            List<String> names = List.copyOf(jars.keySet());
            Map<String, Report> reports = new LinkedHashMap<>();
            reports.put("cli", new Report(names, Optional.of(names.get(0)), COMPARED, results.measurements()));
            reports.put("sqlite", Selects.compare(dir, selects, rounds));
            Report.publish(reports, json, Map.of("command", "edges", "machine", Machine.facts(), "rows", rows));
            return 0;
        } finally {
            Directories.delete(dir);
        }
    }

    private void compareStatus(Path dir) throws IOException, InterruptedException {
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = SoleNode.start(new Shipments(), dir.resolve("empty"), network);
                RaftEndpoint endpoint =
                        RaftEndpoint.builder(node).listen("127.0.0.1:0").admin().start()) {
            compare(dir, List.of("status"), List.of("--cluster=" + endpoint.uri()), 2);
        }
    }

    /** The node is closed while the jars run. The snapshot comes after the dump, because it truncates the log. */
    private void compareFiles(Path dir) throws IOException, InterruptedException {
        Path data = dir.resolve("data");
        Path snapshot = dir.resolve("snapshot");
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = SoleNode.start(new Shipments(), data, network)) {
            var client = Shipments.PROTOCOL.client(node);
            Bursts.run(rows, id -> client.propose(Shipment.of(id)));
        }
        compare(dir, List.of("log", "dump"), List.of("--data=" + data), rows);
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = SoleNode.start(new Shipments(), data, network)) {
            var _ = node.barrier()
                    .thenCompose(applied -> node.snapshots().trigger())
                    .thenCompose(taken -> node.snapshots().export(snapshot))
                    .join();
        }
        compare(
                dir,
                List.of("log", "snapshot", "rows"),
                List.of(snapshot.toString(), "--table=" + Shipments.TABLE),
                rows);
    }

    private void compare(Path dir, List<String> command, List<String> arguments, int minLines)
            throws IOException, InterruptedException {
        Setting setting = Setting.of("balsa", String.join(" ", command));
        for (int round = 1; round <= rounds; round++) {
            for (Map.Entry<String, Path> jar : jars.entrySet()) {
                List<String> line = new ArrayList<>(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        jar.getValue().toString()));
                line.addAll(command);
                line.addAll(arguments);
                results.add(round, jar.getKey(), setting, () -> measure(line, dir.resolve("output"), minLines));
            }
        }
    }

    private static Map<String, Double> measure(List<String> line, Path output, int minLines)
            throws IOException, InterruptedException {
        Files.deleteIfExists(output); // truncating a large file would count as the command's time
        ProcessBuilder builder = new ProcessBuilder(line).inheritIO().redirectOutput(output.toFile());
        double cpuBefore = Machine.cpuSecondsOfEndedChildren();
        long startNanos = System.nanoTime();
        int exitCode = builder.start().waitFor();
        Map<String, Double> values = new LinkedHashMap<>();
        values.put(WALL, (System.nanoTime() - startNanos) / 1e9);
        values.put(CPU, Machine.cpuSecondsOfEndedChildren() - cpuBefore);
        try (Stream<String> lines = Files.lines(output)) {
            long count = lines.count();
            if (exitCode != 0 || count < minLines) {
                throw new IllegalStateException(
                        String.join(" ", line) + " exited with " + exitCode + " after " + count + " lines");
            }
        }
        return values;
    }
}
