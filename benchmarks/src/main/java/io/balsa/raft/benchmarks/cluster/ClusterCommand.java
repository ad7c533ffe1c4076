package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code cluster}: commits under several loads. */
@Command(
        name = "cluster",
        description = "Writes to three processes on loopback with synced files. The baseline is null"
                + " replication: the same socket and file I/O without Raft.")
public final class ClusterCommand implements Callable<Integer> {

    @Option(names = "--subjects", split = ",", description = "Subjects to compare: ${COMPLETION-CANDIDATES}.")
    private List<Subject> subjects = List.of(Subject.NULL, Subject.BALSA);

    @Option(
            names = "--load",
            split = ",",
            paramLabel = "KIND[:N]",
            converter = LoadChoice.Converter.class,
            description = "How commands are proposed: async (one application thread), blocking (N threads), virtual"
                    + " (N virtual threads) or callbacks; N defaults to each --concurrency. At N per second: open"
                    + " (evenly spaced), poisson (independent), leader-reads or follower-reads (independent and"
                    + " linearizable).")
    private List<LoadChoice> loads = List.of(new LoadChoice(LoadKind.ASYNC, Optional.empty()));

    @Option(
            names = "--concurrency",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Commands outstanding.")
    private List<Integer> concurrency = List.of(1, 64, 1024);

    @Option(
            names = "--payload",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Command size in bytes.")
    private List<Integer> payloadBytes = List.of(256);

    @Option(
            names = "--prewarm-payload",
            paramLabel = "BYTES",
            converter = Numbers.Positive.class,
            showDefaultValue = Help.Visibility.NEVER,
            description = "To save disk space, warm up growing logs with commands of this size, and then with --payload"
                    + " for a fifth of --prewarm.")
    private Optional<Integer> prewarmBytes = Optional.empty();

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private RoundOptions rounds = new RoundOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return new ClusterBenchmark(builds.contenders(subjects), rounds, processes)
                .run(orders(payloadBytes), orders(prewarmBytes.stream().toList()));
    }

    private List<LoadOrder> orders(List<Integer> sizes) {
        List<LoadOrder> orders = new ArrayList<>();
        for (int bytes : sizes) {
            loads.forEach(load -> orders.addAll(load.orders(concurrency, bytes)));
        }
        return orders;
    }
}
