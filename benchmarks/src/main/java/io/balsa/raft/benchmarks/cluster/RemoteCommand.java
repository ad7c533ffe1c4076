package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.Seconds;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RemoteGroup;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code remote}: one cluster, loaded in turn from the leader's process and by a client in this process. */
@Command(name = "remote", description = "Closed-loop commits through RaftClient, interleaved with in-process commits.")
public final class RemoteCommand implements Callable<Integer> {

    private static final String REMOTE = "remote";
    private static final String IN_PROCESS = "in-process";
    private static final String THROUGHPUT = "commits/s";
    private static final List<String> COMPARED = List.of(THROUGHPUT, ClusterUsage.P50, ClusterUsage.P99);

    @Option(
            names = "--concurrency",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Commands outstanding.")
    private List<Integer> concurrency = List.of(1024, 1);

    @Option(names = "--payload", converter = Numbers.Natural.class, description = "Bytes per command.")
    private int payloadBytes = 256;

    @Option(
            names = "--load",
            converter = LoadChoice.ClosedLoopConverter.class,
            description = "How commands are proposed: async, blocking, virtual or callbacks.")
    private LoadKind load = LoadKind.ASYNC;

    @Option(names = "--growing", description = "Disable snapshots, so that the log grows.")
    private boolean growing;

    @Mixin
    private RoundOptions times = new RoundOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rounds rounds = new Rounds(COMPARED, times.maxTries());
        try (Workplace workplace = new Workplace(processes)) {
            ProcessGroup cluster = workplace.open(growing ? Subject.BALSA_GROWING : Subject.BALSA, Set.of());
            Map<String, Object> facts = processes.state(cluster, (growing ? "growing log; " : "") + times);
            cluster.askAll("endpoint");
            try (RaftClient client = RaftClient.builder()
                    .cluster("benchmark")
                    .seeds(cluster.awaitLeader().ask("endpoint"))
                    .maxPending(Collections.max(concurrency), 1 << 30)
                    .build()) {
                for (int outstanding : concurrency) {
                    compare(rounds, cluster, client.group(0), outstanding);
                }
            }
            new Report(List.of(REMOTE, IN_PROCESS), Optional.of(IN_PROCESS), COMPARED, rounds.measurements())
                    .publish(processes.json(), facts);
        }
        return 0;
    }

    private void compare(Rounds rounds, ProcessGroup cluster, RemoteGroup group, int outstanding)
            throws IOException, InterruptedException {
        Setting setting = Setting.of("concurrency", outstanding)
                .and("payload", payloadBytes)
                .and("load", load.toString());
        LoadOrder order = LoadOrder.commits(load, outstanding, payloadBytes);
        for (int round = times.prewarmSeconds() > 0 ? 0 : 1; round <= times.rounds(); round++) {
            double warmup = round == 0 ? 0 : times.warmupSeconds();
            double seconds = round == 0 ? times.prewarmSeconds() : times.seconds();
            rounds.add(round, REMOTE, setting, () -> measureRemote(group, outstanding, warmup, seconds));
            rounds.add(round, IN_PROCESS, setting, () -> {
                Map<String, Double> values = cluster.measure(order, warmup, seconds);
                values.keySet().retainAll(COMPARED);
                return values;
            });
        }
    }

    private Map<String, Double> measureRemote(RemoteGroup group, int outstanding, double warmupSeconds, double seconds)
            throws InterruptedException {
        Load client = load.create(outstanding, () -> group.propose(new byte[payloadBytes]));
        client.start();
        Seconds.sleep(warmupSeconds);
        client.begin();
        Seconds.sleep(seconds);
        LoadResult result = client.end();
        client.stop();
        return new TreeMap<>(Map.of(
                THROUGHPUT,
                result.operations() / result.seconds(),
                ClusterUsage.P50,
                result.p50(),
                ClusterUsage.P99,
                result.p99()));
    }
}
