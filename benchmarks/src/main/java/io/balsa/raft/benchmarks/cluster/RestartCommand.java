package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.report.Trials;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code restart}: the time that a whole cluster with a long log needs to commit again. */
@Command(
        name = "restart",
        description = "Kills and restarts all three processes and measures the time from the first start to the"
                + " first commit. Snapshots are disabled, so the whole log is read.")
public final class RestartCommand implements Callable<Integer> {

    @Option(names = "--trials", converter = Numbers.Positive.class, description = "Number of trials.")
    private int trials = 5;

    @Option(names = "--entries", converter = Numbers.Positive.class, description = "Minimum log length.")
    private int entries = 1_000_000;

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = 256;

    @Option(names = "--lease-reads", description = "Enable lease reads; failover then waits for the lease to expire.")
    private boolean leaseReads;

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Set<NodeOption> nodeOptions = EnumSet.of(NodeOption.WHOLE_LOG);
        if (leaseReads) {
            nodeOptions.add(NodeOption.LEASE_READS);
        }
        try (Workplace workplace = new Workplace(processes)) {
            ProcessGroup group = workplace.open(Subject.BALSA, nodeOptions);
            Map<String, Object> facts = processes.state(
                    group, trials + " restarts of all with " + entries + " entries of " + payloadBytes + " bytes");
            group.awaitLeader().ask("fill " + entries + " " + payloadBytes);
            group.askAll("catch-up");
            Trials restarts = new Trials(processes.calibrator());
            restarts.add(group.label(), Setting.of("leaseReads", leaseReads), group::restart);
            restarts.run(trials).publish(processes.json(), facts);
        }
        return 0;
    }
}
