package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Labels;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code reads}: one application thread in the leader's process keeps reads outstanding. */
@Command(name = "reads", description = "Closed-loop reads on the leader. There is no null replication baseline.")
public final class ReadsCommand implements Callable<Integer> {

    @Option(names = "--subjects", split = ",", description = "Subjects to compare: those of Balsa and SOFAJRaft.")
    private List<Subject> subjects = List.of(Subject.BALSA);

    @Option(names = "--policy", split = ",", description = "Read policies: ${COMPLETION-CANDIDATES}.")
    private List<ReadPolicy> policies = List.of(ReadPolicy.values());

    @Option(
            names = "--concurrency",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Reads outstanding.")
    private List<Integer> concurrency = List.of(1, 64, 1024);

    @Mixin
    private RoundOptions rounds = new RoundOptions();

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        subjects.forEach(this::check);
        List<LoadOrder> orders = new ArrayList<>();
        for (ReadPolicy policy : policies) {
            Set<NodeOption> nodeOptions = policy == ReadPolicy.LEASE
                    ? Set.of(NodeOption.MANY_READS, NodeOption.LEASE_READS)
                    : Set.of(NodeOption.MANY_READS);
            for (int reads : concurrency) {
                Setting setting = Setting.of("policy", Labels.of(policy)).and("concurrency", reads);
                orders.add(new LoadOrder(setting, Operation.READ, "reads " + reads + " " + policy, nodeOptions));
            }
        }
        return new ClusterBenchmark(builds.contenders(subjects), rounds, processes).run(orders);
    }

    private void check(Subject subject) {
        if (subject.isBalsa()) {
            return;
        }
        if (!subject.isOtherLibrary() || !subject.runsReads()) {
            throw new ParameterException(spec.commandLine(), subject + " has no comparable reads");
        }
        if (policies.contains(ReadPolicy.LOCAL)) {
            throw new ParameterException(
                    spec.commandLine(), subject + " has no local reads; pass --policy linearizable,lease");
        }
    }
}
