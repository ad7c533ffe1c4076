package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.report.WarmUp;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code remote}: one cluster, loaded in turn from the leader's process and by a client in a fourth process. */
@Command(name = "remote", description = "Closed-loop commits through RaftClient, interleaved with in-process commits.")
public final class RemoteCommand implements Callable<Integer> {

    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30); // the default
    private static final String REMOTE = "remote";
    private static final String IN_PROCESS = "in-process";
    private static final List<String> COMPARED = ClusterUsage.comparedWithoutRoles();

    private record Target(Contender build, ProcessGroup cluster, ChildProcess client) {}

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
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private RoundOptions times = new RoundOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Contender> contenders = builds.contenders(List.of(growing ? Subject.BALSA_GROWING : Subject.BALSA));
        Rounds rounds = new Rounds(COMPARED, times.maxTries(), processes.calibrator());
        try (Workplace workplace = new Workplace(processes)) {
            List<Target> targets = new ArrayList<>();
            List<String> labels = new ArrayList<>();
            for (Contender build : contenders) {
                ProcessGroup cluster = workplace.open(build, Set.of());
                targets.add(new Target(
                        build, cluster, workplace.startClient(cluster, Collections.max(concurrency), CLIENT_TIMEOUT)));
                labels.add(build.named(REMOTE).label());
                labels.add(build.named(IN_PROCESS).label());
            }
            Map<String, Object> facts =
                    processes.state(targets.get(0).cluster(), (growing ? "growing log; " : "") + times);
            for (Target target : targets) {
                warmUp(target);
            }
            for (int outstanding : concurrency) {
                times.run(rounds, setting(outstanding), IN_PROCESS, round -> {
                    for (Target target : targets) {
                        takeTurns(rounds, round, target, outstanding);
                    }
                });
            }
            new Report(labels, Optional.of(IN_PROCESS), COMPARED, rounds.measurements())
                    .publish(processes.json(), facts);
        }
        return 0;
    }

    private void warmUp(Target target) throws IOException, InterruptedException {
        ProcessGroup cluster = target.cluster();
        List<WarmUp.Load> loads = new ArrayList<>();
        for (int outstanding : concurrency) {
            LoadOrder order = LoadOrder.of(load, outstanding, payloadBytes);
            loads.add(seconds -> cluster.measure(List.of(target.client()), order, 0, seconds));
            loads.add(seconds -> cluster.measure(order, 0, seconds));
        }
        times.jitWarmUp().run(cluster.label(), loads);
        cluster.awaitIdle();
    }

    private Setting setting(int outstanding) {
        return Setting.of("concurrency", outstanding)
                .and("payload", payloadBytes)
                .and("load", load.toString());
    }

    private void takeTurns(Rounds rounds, int round, Target target, int outstanding)
            throws IOException, InterruptedException {
        Setting setting = setting(outstanding);
        LoadOrder order = LoadOrder.of(load, outstanding, payloadBytes);
        ProcessGroup cluster = target.cluster();
        double warmup = times.warmupSeconds();
        double seconds = times.seconds();
        rounds.add(round, target.build().named(REMOTE).label(), setting, () -> {
            Map<String, Double> values = cluster.measure(List.of(target.client()), order, warmup, seconds);
            cluster.awaitIdle();
            return ClusterUsage.withoutRoles(values);
        });
        rounds.add(
                round,
                target.build().named(IN_PROCESS).label(),
                setting,
                () -> ClusterUsage.withoutRoles(cluster.takeTurn(order, warmup, seconds)));
    }
}
