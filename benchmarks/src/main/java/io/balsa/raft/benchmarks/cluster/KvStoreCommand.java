package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.HttpPuts;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.measure.Machine;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvstore}: HTTP writes to builds of {@code kvstore.jar}. Each round starts a new cluster of each build in turn. */
@Command(name = "kvstore", description = "HTTP writes to kvstore jars, right after their start and once they are warm.")
public final class KvStoreCommand implements Callable<Integer> {

    private static final String COLD = "cold writes/s";
    private static final String WARM = "warm writes/s";
    private static final String CPU = "server CPU us/write";
    private static final List<String> COMPARED = List.of(COLD, WARM, ClusterUsage.P50, ClusterUsage.P99, CPU);
    private static final int MAX_TRIES = 2;

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME=JAR",
            description = "The builds to compare; the first is the baseline.")
    private Map<String, Path> jars = new LinkedHashMap<>();

    @Option(
            names = "--connections",
            converter = Numbers.Positive.class,
            description = "Each has one write outstanding.")
    private int connections = 64;

    @Option(names = "--payload", converter = Numbers.Natural.class, description = "Bytes per value.")
    private int payloadBytes = 256;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int roundCount = 5;

    @Option(
            names = "--cold",
            converter = Numbers.Positive.class,
            description = "Measured seconds from the first write.")
    private int coldSeconds = 10;

    @Option(names = "--warmup", converter = Numbers.Natural.class, description = "Unmeasured seconds after those.")
    private int warmupSeconds = 60;

    @Option(
            names = "--seconds",
            converter = Numbers.Positive.class,
            description = "Measured seconds after the warm-up.")
    private int seconds = 10;

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("machine", Machine.facts());
        facts.put(
                "work",
                roundCount + " rounds of " + coldSeconds + " s cold, " + warmupSeconds + " s of warm-up and " + seconds
                        + " s warm");
        facts.put("flags", processes.jvm().isEmpty() ? "none" : String.join(" ", processes.jvm()));
        facts.forEach((name, fact) -> System.out.println(name + ": " + fact));
        Rounds rounds = new Rounds(COMPARED, MAX_TRIES, processes.calibrator());
        Setting setting = Setting.of("connections", connections).and("payload", payloadBytes);
        for (int round = 1; round <= roundCount; round++) {
            for (Map.Entry<String, Path> jar : jars.entrySet()) {
                rounds.add(round, jar.getKey(), setting, () -> measure(jar.getKey(), jar.getValue()));
            }
        }
        List<String> names = List.copyOf(jars.keySet());
        new Report(names, Optional.of(names.get(0)), COMPARED, rounds.measurements()).publish(processes.json(), facts);
        return 0;
    }

    private void checkOptions() {
        if (!processes.syncDelay().isZero()) {
            throw new ParameterException(spec.commandLine(), "kvstore does not support --sync-delay");
        }
        for (Path jar : jars.values()) {
            if (!Files.isRegularFile(jar)) {
                throw new ParameterException(spec.commandLine(), "there is no file " + jar);
            }
        }
    }

    private Map<String, Double> measure(String name, Path jar) throws IOException, InterruptedException {
        try (Workplace workplace = new Workplace(processes)) {
            KvStoreServers cluster = new KvStoreServers(workplace, name, jar);
            HttpPuts load = new HttpPuts(cluster.awaitLeader(), payloadBytes);
            LoadResult cold = load.run(connections, coldSeconds);
            load.run(connections, warmupSeconds);
            double cpuBefore = cluster.cpuMicros();
            LoadResult warm = load.run(connections, seconds);
            Map<String, Double> values = new LinkedHashMap<>();
            values.put(COLD, cold.operations() / cold.seconds());
            values.put(WARM, warm.operations() / warm.seconds());
            values.put(ClusterUsage.P50, warm.p50());
            values.put(ClusterUsage.P99, warm.p99());
            values.put(CPU, (cluster.cpuMicros() - cpuBefore) / warm.operations());
            return values;
        }
    }
}
