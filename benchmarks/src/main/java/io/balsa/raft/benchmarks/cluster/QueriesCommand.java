package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.report.WarmUp;
import io.balsa.raft.benchmarks.service.QueryLoads.Traffic;
import io.balsa.raft.benchmarks.support.Labels;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code queries}: how queries and commands delay each other. The stores follow each other, and each has two interleaved clusters. */
@Command(name = "queries", description = "Writes beside scans, and reads beside slow commands, with and without views.")
public final class QueriesCommand implements Callable<Integer> {

    private static final String APPLY_THREAD = "apply-thread";
    private static final String VIEWS = "views";
    private static final String SHARE = "% of undisturbed commits/s";
    private static final List<Traffic> UNDISTURBED = List.of(Traffic.WRITE, Traffic.LEASE_READ);
    private static final List<String> COMPARED = Stream.of(Operation.COMMIT, Operation.READ, Operation.REQUEST)
            .flatMap(operation -> ClusterUsage.comparedWithoutRoles(operation).stream())
            .distinct()
            .toList();

    enum Store {
        TABLE(NodeOption.ORDERS_IN_TABLE),
        SQLITE(NodeOption.ORDERS_IN_SQLITE),
        ROCKSDB(NodeOption.ORDERS_IN_ROCKSDB);

        private final NodeOption orders;

        Store(NodeOption orders) {
            this.orders = orders;
        }

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    enum Mix {
        SCANS(Operation.COMMIT),
        SLOW_COMMANDS(Operation.READ),
        SHORT_QUERIES(Operation.REQUEST);

        private final Operation measured;

        Mix(Operation measured) {
            this.measured = measured;
        }

        /** The measured traffic comes first. */
        List<Traffic> traffic() {
            return switch (this) {
                case SCANS -> List.of(Traffic.WRITE, Traffic.LEASE_READ, Traffic.SCAN);
                case SLOW_COMMANDS -> List.of(Traffic.LOCAL_READ, Traffic.SLOW_COMMAND);
                case SHORT_QUERIES -> List.of(Traffic.MOSTLY_READS);
            };
        }

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    @Option(names = "--stores", split = ",", description = "Where the rows are kept: ${COMPLETION-CANDIDATES}.")
    private List<Store> stores = List.of(Store.values());

    @Option(names = "--load", split = ",", description = "Loads: ${COMPLETION-CANDIDATES}.")
    private List<Mix> mixes = List.of(Mix.values());

    @Option(names = "--rows", converter = Numbers.Positive.class, description = "Size of the state.")
    private int rows = 100_000;

    @Mixin
    private RoundOptions times = RoundOptions.brief();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<String, Report> reports = new LinkedHashMap<>();
        Map<String, Object> facts = new LinkedHashMap<>();
        try {
            for (Store store : stores) {
                try (Workplace workplace = new Workplace(processes)) {
                    List<ProcessGroup> groups = new ArrayList<>();
                    for (String label : List.of(APPLY_THREAD, VIEWS)) {
                        for (Contender contender : builds.contenders(List.of(Subject.BALSA))) {
                            groups.add(open(workplace, store, contender, label));
                        }
                    }
                    if (facts.isEmpty()) {
                        facts.putAll(processes.state(groups.get(0), times.toString()));
                    }
                    reports.put(store.toString(), measure(store, groups));
                }
            }
        } finally {
            Report.publish(reports, processes.json(), facts);
        }
        return 0;
    }

    private ProcessGroup open(Workplace workplace, Store store, Contender contender, String label)
            throws IOException, InterruptedException {
        Set<NodeOption> options = EnumSet.of(NodeOption.SCANS, NodeOption.LEASE_READS, store.orders);
        if (label.equals(VIEWS)) {
            options.add(NodeOption.VIEWS);
        }
        ProcessGroup group = workplace.open(contender.named(label), options);
        group.awaitLeader().ask("fill-rows " + rows);
        return group;
    }

    private Report measure(Store store, List<ProcessGroup> groups) throws IOException, InterruptedException {
        for (ProcessGroup group : groups) {
            times.jitWarmUp().run(group.label(), warmUpLoads(group));
            group.awaitIdle();
        }
        Rounds rounds = new Rounds(COMPARED, times.maxTries(), processes.calibrator());
        for (int round = 1; round <= times.rounds(); round++) {
            for (Mix mix : mixes) {
                Setting setting =
                        Setting.of("store", store.toString()).and("rows", rows).and("load", mix.toString());
                for (ProcessGroup group : groups) {
                    rounds.add(round, group.label(), setting, () -> trial(group, mix));
                }
            }
        }
        rounds.repeatDisturbed();
        List<String> labels = groups.stream().map(ProcessGroup::label).toList();
        return new Report(labels, Optional.of(APPLY_THREAD), COMPARED, rounds.measurements());
    }

    /** Slow commands are too few to compile anything, so undisturbed writes take their place. */
    private List<WarmUp.Load> warmUpLoads(ProcessGroup group) {
        return Stream.concat(
                        Stream.of(order(Operation.COMMIT, UNDISTURBED)),
                        mixes.stream()
                                .filter(mix -> mix != Mix.SLOW_COMMANDS)
                                .map(mix -> order(mix.measured, mix.traffic())))
                .<WarmUp.Load>map(order -> seconds -> group.measure(order, 0, seconds))
                .toList();
    }

    /** The machine's speed drifts, so the undisturbed rate is taken right before the scans. */
    private Map<String, Double> trial(ProcessGroup group, Mix mix) throws IOException, InterruptedException {
        if (mix != Mix.SCANS) {
            return turn(group, mix.measured, mix.traffic());
        }
        Map<String, Double> undisturbed = turn(group, mix.measured, UNDISTURBED);
        Map<String, Double> values = turn(group, mix.measured, mix.traffic());
        String rate = ClusterUsage.throughput(mix.measured);
        undisturbed.forEach((name, value) -> {
            if (name.equals(rate) || name.equals(ClusterUsage.P99)) {
                values.put("undisturbed " + name, value);
            }
        });
        values.put(SHARE, 100 * values.getOrDefault(rate, Double.NaN) / undisturbed.getOrDefault(rate, Double.NaN));
        return values;
    }

    private Map<String, Double> turn(ProcessGroup group, Operation measured, List<Traffic> traffic)
            throws IOException, InterruptedException {
        ChildProcess leader = group.awaitLeader();
        leader.ask("rows-per-scan"); // discards the scans of earlier turns
        Map<String, Double> values = ClusterUsage.withoutRoles(
                group.measure(List.of(leader), order(measured, traffic), times.warmupSeconds(), times.seconds()));
        for (int position = 1; position < traffic.size(); position++) {
            LoadResult beside = LoadResult.ofLine(leader.ask("result " + position));
            String name = Labels.of(traffic.get(position));
            values.put(name + "s/s", beside.operations() / beside.seconds());
            values.put(name + " " + ClusterUsage.P50, beside.p50());
            values.put(name + " " + ClusterUsage.P99, beside.p99());
        }
        if (traffic.contains(Traffic.SCAN)) {
            values.put("rows/scan", Double.parseDouble(leader.ask("rows-per-scan")));
        }
        group.awaitIdle();
        return values;
    }

    private LoadOrder order(Operation measured, List<Traffic> traffic) {
        String words = traffic.stream().map(Traffic::name).collect(Collectors.joining(" "));
        return new LoadOrder(Setting.of("rows", rows), measured, "start " + rows + " " + words, Set.of());
    }
}
