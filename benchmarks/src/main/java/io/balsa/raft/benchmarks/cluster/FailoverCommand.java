package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.report.Trials;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code failover}: the time from the end of a leader to the first commit of the next. */
@Command(
        name = "failover",
        description = "Kills or stops the leader under load and measures the time to the next commit.")
public final class FailoverCommand implements Callable<Integer> {

    @Option(names = "--trials", converter = Numbers.Positive.class, description = "Number of trials.")
    private int trials = 20;

    @Option(names = "--concurrency", converter = Numbers.Positive.class, description = "Commands outstanding.")
    private int concurrency = 64;

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = 256;

    @Option(names = "--warmup", converter = Numbers.Natural.class, description = "Seconds under load before the kill.")
    private int warmupSeconds = 3;

    @Option(names = "--lease-reads", description = "Enable lease reads; failover then waits for the lease to expire.")
    private boolean leaseReads;

    @Option(names = "--signal", split = ",", description = "How the leader fails: ${COMPLETION-CANDIDATES}.")
    private List<Signal> signals = List.of(Signal.KILL);

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Setting setting = Setting.of("leaseReads", leaseReads);
        LoadOrder order = new LoadOrder(
                setting,
                Operation.COMMIT,
                "commits " + concurrency + " " + payloadBytes,
                leaseReads ? Set.of(NodeOption.LEASE_READS) : Set.of());
        try (Workplace workplace = new Workplace(processes)) {
            List<ProcessGroup> groups = workplace.open(builds.contenders(List.of(Subject.BALSA)), order.nodeOptions());
            Map<String, Object> facts = processes.state(
                    groups.get(0),
                    trials + " failures for each signal, " + concurrency + " commands of " + payloadBytes
                            + " bytes outstanding");
            Trials failures = new Trials(processes.calibrator());
            for (ProcessGroup group : groups) {
                group.askAll("catch-up"); // a build that is still starting would slow the other's first trial
                for (Signal signal : signals) {
                    failures.add(
                            group.label(),
                            setting.and("signal", signal),
                            () -> group.failOver(signal, order, warmupSeconds));
                }
            }
            failures.run(trials).publish(processes.json(), facts);
        }
        return 0;
    }
}
