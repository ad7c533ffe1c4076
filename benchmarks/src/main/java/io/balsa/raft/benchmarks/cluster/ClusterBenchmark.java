package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs loads on all subjects in interleaved rounds, so that machine noise affects them alike. Loads that need the same
 * node options share one set of processes, which stay up, idle, between their rounds.
 */
final class ClusterBenchmark {

    private final List<Contender> contenders;
    private final RoundOptions times;
    private final ProcessOptions processes;
    private final Rounds rounds;
    private final List<String> compared;
    private final Map<String, Object> facts = new LinkedHashMap<>();

    ClusterBenchmark(List<Contender> contenders, Operation operation, RoundOptions times, ProcessOptions processes) {
        this.contenders = contenders;
        this.times = times;
        this.processes = processes;
        compared = ClusterUsage.compared(operation);
        rounds = new Rounds(compared, times.maxTries(), processes.calibrator());
    }

    /** Measures all subjects under each load, and reports what it has, even after a failure. */
    void run(List<LoadOrder> orders) throws IOException, InterruptedException {
        contenders.forEach(contender -> processes.check(contender.subject()));
        Map<Set<NodeOption>, List<LoadOrder>> byOptions = orders.stream()
                .distinct()
                .collect(Collectors.groupingBy(LoadOrder::nodeOptions, LinkedHashMap::new, Collectors.toList()));
        try {
            for (List<LoadOrder> shared : byOptions.values()) {
                try (Workplace workplace = new Workplace(processes)) {
                    measure(open(workplace, shared.get(0).nodeOptions()), shared);
                }
            }
        } finally {
            if (!rounds.measurements().isEmpty()) {
                List<String> labels = contenders.stream().map(Contender::label).toList();
                new Report(labels, baseline(labels), compared, rounds.measurements()).publish(processes.json(), facts);
            }
        }
    }

    private List<ProcessGroup> open(Workplace workplace, Set<NodeOption> nodeOptions)
            throws IOException, InterruptedException {
        List<ProcessGroup> groups = new ArrayList<>();
        for (Contender contender : contenders) {
            groups.add(workplace.open(contender, nodeOptions));
        }
        for (ProcessGroup group : groups) {
            group.askAll("leads"); // a process replies once it has started
            group.awaitLeader();
        }
        if (facts.isEmpty()) {
            facts.putAll(processes.state(groups.get(0), times.toString()));
        }
        return groups;
    }

    private void measure(List<ProcessGroup> groups, List<LoadOrder> orders) throws IOException, InterruptedException {
        for (int round = times.firstRound(); round <= times.rounds(); round++) {
            double warmup = round == 0 ? 0 : times.warmupSeconds();
            double seconds = round == 0 ? times.prewarmSeconds() / orders.size() : times.seconds();
            for (LoadOrder order : orders) {
                for (ProcessGroup group : groups) {
                    rounds.add(round, group.label(), order.setting(), () -> group.takeTurn(order, warmup, seconds));
                }
            }
        }
        rounds.repeatDisturbed();
        // Memory comes last: a full collection shrinks the heap, which would slow the next round.
        for (LoadOrder order : orders) {
            for (ProcessGroup group : groups) {
                rounds.note(group.label(), order.setting(), () -> group.measureMemory(order, times.warmupSeconds()));
            }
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
