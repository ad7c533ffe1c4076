package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.WarmUp;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs loads on all subjects in interleaved rounds, so that machine noise affects them alike. Loads that need the same
 * node options share one set of processes, which stay up, idle, between their rounds.
 */
final class ClusterBenchmark {

    private final List<Contender> contenders;
    private final RoundOptions times;
    private final ProcessOptions processes;
    private final Rounds rounds;
    private final PeerFailures failures = new PeerFailures();
    private final Map<String, Object> facts = new LinkedHashMap<>();

    ClusterBenchmark(List<Contender> contenders, RoundOptions times, ProcessOptions processes) {
        this.contenders = contenders;
        this.times = times;
        this.processes = processes;
        rounds = new Rounds(
                compared(Stream.of(Operation.COMMIT, Operation.READ)), times.maxTries(), processes.calibrator());
    }

    /** Measures all subjects under each load, and reports what it has, even after a failure. Returns the exit code. */
    int run(List<LoadOrder> orders) throws IOException, InterruptedException {
        return run(orders, List.of());
    }

    /** Like {@link #run(List)}, but growing logs spend most of their warm-up under {@code lightOrders}, if there are any. */
    int run(List<LoadOrder> orders, List<LoadOrder> lightOrders) throws IOException, InterruptedException {
        String work = times
                + (lightOrders.isEmpty()
                        ? ""
                        : "; growing logs warm up with smaller commands, and then a fifth as long with these");
        contenders.forEach(contender -> processes.check(contender.subject()));
        Map<Set<NodeOption>, List<LoadOrder>> byOptions = orders.stream()
                .distinct()
                .collect(Collectors.groupingBy(LoadOrder::nodeOptions, LinkedHashMap::new, Collectors.toList()));
        try {
            for (List<LoadOrder> shared : byOptions.values()) {
                try (Workplace workplace = new Workplace(processes)) {
                    List<ProcessGroup> groups = open(workplace, shared.get(0).nodeOptions(), work);
                    for (ProcessGroup group : groups) {
                        attempt(group, () -> warmUp(group, shared, lightOrders));
                    }
                    measure(groups, shared);
                }
            }
        } finally {
            if (!rounds.measurements().isEmpty()) {
                List<String> labels = contenders.stream().map(Contender::label).toList();
                new Report(
                                labels,
                                baseline(labels),
                                compared(orders.stream().map(LoadOrder::operation)),
                                rounds.measurements())
                        .publish(processes.json(), failures.addedTo(facts));
            }
        }
        return failures.exitCode();
    }

    private static List<String> compared(Stream<Operation> operations) {
        return operations
                .map(ClusterUsage::compared)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    private List<ProcessGroup> open(Workplace workplace, Set<NodeOption> nodeOptions, String work)
            throws IOException, InterruptedException {
        List<ProcessGroup> groups = workplace.open(contenders, nodeOptions);
        for (ProcessGroup group : groups) {
            attempt(group, () -> {
                group.askAll("leads"); // a process replies once it has started
                group.awaitLeader();
                if (facts.isEmpty()) {
                    facts.putAll(processes.state(group, work));
                }
            });
        }
        return groups;
    }

    private void warmUp(ProcessGroup group, List<LoadOrder> orders, List<LoadOrder> lightOrders)
            throws IOException, InterruptedException {
        if (lightOrders.isEmpty() || !group.subject().hasGrowingLog()) {
            times.jitWarmUp().run(group.label(), loads(group, orders));
        } else {
            times.jitWarmUp().run(group.label(), loads(group, lightOrders));
            times.followingWarmUp().run(group.label(), loads(group, orders));
        }
        group.awaitIdle();
    }

    private static List<WarmUp.Load> loads(ProcessGroup group, List<LoadOrder> orders) {
        return orders.stream()
                .filter(order -> order.appliesTo(group))
                .<WarmUp.Load>map(order -> seconds -> group.measure(order, 0, seconds))
                .toList();
    }

    private void measure(List<ProcessGroup> groups, List<LoadOrder> orders) throws IOException, InterruptedException {
        for (int round = 1; round <= times.rounds(); round++) {
            for (LoadOrder order : orders) {
                runRound(round, groups, order);
            }
        }
        repeatDisturbed(groups);
        Optional<String> baseline =
                baseline(groups.stream().map(ProcessGroup::label).toList());
        if (baseline.isPresent()) {
            for (LoadOrder order : orders) {
                String rate = ClusterUsage.throughput(order.operation());
                rounds.replaceUnsteady(
                        order.setting(), baseline.get(), rate, times.rounds(), round -> runRound(round, groups, order));
            }
            repeatDisturbed(groups);
        }
        // Memory comes last: a full collection shrinks the heap, which would slow the next round.
        for (LoadOrder order : orders) {
            for (ProcessGroup group : groups.stream().filter(order::appliesTo).toList()) {
                Rounds.Trial memory = () -> group.measureMemory(order, times.warmupSeconds());
                attempt(group, () -> rounds.addOnce(group.label(), order.setting(), memory));
            }
        }
    }

    private void runRound(int round, List<ProcessGroup> groups, LoadOrder order)
            throws IOException, InterruptedException {
        for (ProcessGroup group : groups.stream().filter(order::appliesTo).toList()) {
            Rounds.Trial trial = () -> group.takeTurn(order, times.warmupSeconds(), times.seconds());
            attempt(group, () -> rounds.add(round, group.label(), order.setting(), trial));
        }
    }

    private void repeatDisturbed(List<ProcessGroup> groups) throws IOException, InterruptedException {
        for (ProcessGroup group : groups) {
            attempt(group, () -> rounds.repeatDisturbed(group.label()));
        }
    }

    /** A peer that fails is stopped, and the others continue. Any other subject's failure ends the run. */
    private void attempt(ProcessGroup group, PeerFailures.Work work) throws IOException, InterruptedException {
        if (!group.isOtherLibrary()) {
            work.run();
        } else if (!failures.attempt(group.label(), work)) {
            group.close();
        }
    }

    /** Null replication if it takes part, else the last of several subjects. */
    private static Optional<String> baseline(List<String> labels) {
        if (labels.size() == 1) {
            return Optional.empty();
        }
        return Optional.of(
                labels.contains(Subject.NULL.label()) ? Subject.NULL.label() : labels.get(labels.size() - 1));
    }
}
