package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code open-loop}: commands at a given arrival rate. */
@Command(
        name = "open-loop",
        description = "Open-loop writes at a given rate. Latency counts from each command's scheduled start.")
public final class OpenLoopCommand implements Callable<Integer> {

    @Option(names = "--subjects", split = ",", description = "Subjects to compare: ${COMPLETION-CANDIDATES}.")
    private List<Subject> subjects = List.of(Subject.NULL, Subject.BALSA);

    @Option(names = "--rate", split = ",", converter = Numbers.Positive.class, description = "Commands per second.")
    private List<Integer> rates = List.of(1_000, 10_000, 50_000);

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = 256;

    @Mixin
    private RoundOptions rounds = new RoundOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<LoadOrder> orders = new ArrayList<>();
        for (int rate : rates) {
            orders.add(LoadOrder.of(LoadKind.OPEN, rate, payloadBytes));
        }
        return new ClusterBenchmark(Contender.of(subjects), rounds, processes).run(orders);
    }
}
