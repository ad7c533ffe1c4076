package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Peers;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.report.WarmUp;
import io.balsa.raft.benchmarks.support.Labels;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code service}: a typed service as the tutorial teaches it. Each subject's processes warm up once, and serve all sizes and parts. */
@Command(
        name = "service",
        description = "A typed service beside raw bytes: rates, snapshots under load, and a restore.")
public final class ServiceCommand implements Callable<Integer> {

    private static final String CODEC_CLASS = "jackson/JacksonCodec.class";
    private static final String TABLE_CLASS = "typed/StateTable.class";
    private static final int COLD_TRIES = 5;

    enum Store {
        STATE(NodeOption.ORDERS_IN_STATE),
        TABLE(NodeOption.ORDERS_IN_TABLE),
        PROTOBUF(NodeOption.ORDERS_IN_PROTOBUF);

        private final NodeOption orders;

        Store(NodeOption orders) {
            this.orders = orders;
        }

        Set<NodeOption> options() {
            return Set.of(orders, NodeOption.FORWARDING, NodeOption.QUEUE_LIMIT);
        }

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    enum Part {
        RATES,
        SNAPSHOTS,
        RESTORE;

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    @Option(
            names = "--subjects",
            split = ",",
            description = "JSON in a state, JSON in a table, or Protobuf in a table: ${COMPLETION-CANDIDATES}.")
    private List<Store> stores = List.of(Store.TABLE);

    @Option(names = "--parts", split = ",", description = "What to measure: ${COMPLETION-CANDIDATES}.")
    private List<Part> parts = List.of(Part.values());

    @Option(
            names = "--load",
            split = ",",
            description = "Loads of the rates and the warm-up: ${COMPLETION-CANDIDATES}.")
    private List<ServiceLoad> loads = List.of(ServiceLoad.values());

    @Option(
            names = "--rows",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Sizes of the state. Snapshots and the restore use the largest.")
    private List<Integer> sizes = List.of(1000, 1_000_000);

    @Option(
            names = "--concurrency",
            converter = Numbers.Positive.class,
            description = "Requests outstanding, on all nodes together.")
    private int concurrency = 768;

    @Option(
            names = "--rate",
            converter = Numbers.Positive.class,
            description = "Requests per second during the snapshots.")
    private int rate = 4500;

    @Option(
            names = "--restore-heap-mb",
            converter = Numbers.Positive.class,
            description = "Heap for the restore, in millions of bytes.")
    private int restoreHeapMegabytes = 300;

    @Mixin
    private RoundOptions times = RoundOptions.brief();

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final List<ProcessGroup> groups = new ArrayList<>();
    private final Map<String, Report> reports = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<Contender, Store> contenders = contenders();
        try (Workplace workplace = new Workplace(processes)) {
            for (Map.Entry<Contender, Store> contender : contenders.entrySet()) {
                ProcessGroup group =
                        workplace.open(contender.getKey(), contender.getValue().options());
                group.awaitLeader();
                groups.add(group);
            }
            Map<String, Object> facts = processes.state(groups.get(0), times.toString());
            try {
                measure(sizes.stream().distinct().sorted().toList());
            } finally {
                Report.publish(reports, processes.json(), facts);
            }
        }
        return 0;
    }

    /** A class that another build lacks would come from this one, which would then be compared with itself. */
    private Map<Contender, Store> contenders() throws IOException {
        if (stores.contains(Store.PROTOBUF) && Peers.find().isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "protobuf needs benchmarks.jar; peers.jar has SOFAJRaft's older Protobuf");
        }
        Map<Contender, Store> contenders = new LinkedHashMap<>();
        for (Store store : stores) {
            for (Contender build : builds.contenders(List.of(Subject.BALSA))) {
                Contender contender = build.named(store.toString());
                if (ClassPaths.lacks(contender, CODEC_CLASS)) {
                    throw new ParameterException(
                            spec.commandLine(),
                            contender.label() + " has no JacksonCodec; add its raft-jackson jar to --build");
                }
                if (store != Store.STATE && ClassPaths.lacks(contender, TABLE_CLASS)) {
                    System.err.println(contender.label() + " is left out, because that build has no tables");
                } else {
                    contenders.put(contender, store);
                }
            }
        }
        return contenders;
    }

    private void measure(List<Integer> ascending) throws IOException, InterruptedException {
        List<String> compared = Stream.of(Operation.COMMIT, Operation.READ)
                .flatMap(operation -> ClusterUsage.comparedWithoutRoles(operation).stream())
                .distinct()
                .toList();
        Rounds rates = new Rounds(compared, times.maxTries(), processes.calibrator());
        for (int rows : ascending) {
            for (ProcessGroup group : groups) {
                group.awaitLeader().ask("fill-rows " + rows);
                if (rows == ascending.get(0)) {
                    warmUp(group, rows);
                }
                group.awaitIdle();
            }
            if (parts.contains(Part.RATES)) {
                measureRates(rates, rows);
                report(Part.RATES, compared, rates);
            }
        }
        int rows = Collections.max(ascending);
        if (parts.contains(Part.SNAPSHOTS)) {
            measureOnce(
                    Part.SNAPSHOTS,
                    Setting.of("rows", rows).and("rate", rate),
                    group -> () -> new ServiceSnapshots(group, rows).underLoad(rate));
        }
        if (parts.contains(Part.RESTORE)) {
            measureOnce(
                    Part.RESTORE,
                    Setting.of("rows", rows).and("heap MB", restoreHeapMegabytes),
                    group -> () -> new ServiceSnapshots(group, rows).restore(restoreHeapMegabytes));
        }
    }

    /** Code that is not compiled yet would exceed the queue's limit at the full concurrency, so a light pass comes first. */
    private void warmUp(ProcessGroup group, int rows) throws IOException, InterruptedException {
        new WarmUp(1, COLD_TRIES).run(group.label(), turns(group, Math.max(1, concurrency / 16), rows));
        times.jitWarmUp().run(group.label(), turns(group, concurrency, rows));
    }

    private List<WarmUp.Load> turns(ProcessGroup group, int outstanding, int rows) {
        return loads.stream()
                .<WarmUp.Load>map(load ->
                        seconds -> group.measure(load.sendersIn(group), load.order(outstanding, rows), 0, seconds))
                .toList();
    }

    private void measureRates(Rounds rounds, int rows) throws IOException, InterruptedException {
        for (int round = 1; round <= times.rounds(); round++) {
            for (ServiceLoad load : loads) {
                LoadOrder order = load.order(concurrency, rows);
                for (ProcessGroup group : groups) {
                    rounds.add(round, group.label(), order.setting(), () -> {
                        Map<String, Double> values =
                                group.measure(load.sendersIn(group), order, times.warmupSeconds(), times.seconds());
                        group.awaitIdle();
                        return ClusterUsage.withoutRoles(values);
                    });
                }
            }
        }
        rounds.repeatDisturbed();
    }

    /** Failures are these parts' result, so no trial is repeated. */
    private void measureOnce(Part part, Setting setting, Function<ProcessGroup, Rounds.Trial> trial)
            throws IOException, InterruptedException {
        List<String> shown = List.of(ServiceSnapshots.CAPTURE, ServiceSnapshots.FAILED, ServiceSnapshots.RESTORED);
        Rounds rounds = new Rounds(shown, 1, processes.calibrator());
        for (ProcessGroup group : groups) {
            rounds.add(1, group.label(), setting, trial.apply(group));
            group.awaitIdle();
        }
        report(part, List.of(), rounds);
    }

    private void report(Part part, List<String> compared, Rounds rounds) {
        List<String> labels = groups.stream().map(ProcessGroup::label).toList();
        reports.put(part.toString(), new Report(labels, Optional.empty(), compared, rounds.measurements()));
    }
}
