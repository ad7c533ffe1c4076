package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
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
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code groups}: what many groups cost on three hosts. After a failure it still reports what it has measured. */
@Command(name = "groups", description = "Idle cost, startup, failover and throughput of hosts with many groups.")
public final class GroupsCommand implements Callable<Integer> {

    private static final String GROUPS = "groups";
    private static final List<String> COMPARED =
            List.of("commits/s", ClusterUsage.P50, ClusterUsage.P99, "CPU s/million commits");

    private enum Part {
        IDLE,
        STARTUP,
        FAILOVER,
        THROUGHPUT;

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    @Option(names = "--parts", split = ",", description = "What to measure.")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--groups", split = ",", converter = Numbers.Positive.class, description = "Numbers of groups.")
    private List<Integer> groups = List.of(1, 10, 100, 1000, 10_000);

    @Option(
            names = "--entries",
            converter = Numbers.Natural.class,
            description = "Commands that each group commits before it is idle.")
    private int entries = 10;

    @Option(
            names = "--idle-seconds",
            converter = Numbers.Positive.class,
            description = "Seconds over which idle CPU time is measured.")
    private int idleSeconds = 10;

    @Option(
            names = "--settle-seconds",
            converter = Numbers.Positive.class,
            description = "Seconds between the load and the idle measurement; their CPU time is reported too.")
    private int settleSeconds = 30;

    @Option(
            names = "--led",
            converter = Numbers.Positive.class,
            description = "Groups that each host leads in the failover part.")
    private int led = 1000;

    @Option(
            names = "--concurrency",
            converter = Numbers.Positive.class,
            description = "Commands outstanding in total; raised to one per group.")
    private int concurrency = 1000;

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = 256;

    @Option(
            names = "--sofa-jraft",
            description = "Also measure SOFAJRaft's throughput, at up to " + PeerHosts.MAX_GROUPS + " groups.")
    private boolean sofaJraft;

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private RoundOptions times = RoundOptions.brief();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final Map<String, Object> facts = new LinkedHashMap<>();
    private final Map<String, Report> reports = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (sofaJraft) {
            if (Collections.min(activeCounts()) > PeerHosts.MAX_GROUPS) {
                throw new ParameterException(
                        spec.commandLine(), "--sofa-jraft needs a --groups count of at most " + PeerHosts.MAX_GROUPS);
            }
            processes.check(Subject.SOFA_JRAFT);
        }
        List<Contender> oneGroup = builds.contenders(List.of(Subject.HOST, Subject.BALSA));
        try {
            if (parts.contains(Part.IDLE) || parts.contains(Part.STARTUP)) {
                measureIdleAndStartup();
            }
            if (parts.contains(Part.FAILOVER)) {
                measureFailover();
            }
            if (parts.contains(Part.THROUGHPUT)) {
                measureThroughput(oneGroup);
            }
        } finally {
            reports.values().removeIf(report -> report.measurements().isEmpty());
            Report.publish(reports, processes.json(), facts);
        }
        return 0;
    }

    private void measureIdleAndStartup() throws IOException, InterruptedException {
        Rounds idle = reported(Part.IDLE, HostCluster.CPU, HostCluster.HEAP);
        Rounds startup = reported(Part.STARTUP, HostCluster.ELECTED, HostCluster.HEAP);
        for (int count : groups) {
            try (Workplace workplace = new Workplace(processes)) {
                HostCluster cluster = open(workplace);
                Setting setting = prepareIdle(cluster, count);
                if (parts.contains(Part.IDLE)) {
                    idle.add(1, GROUPS, setting, () -> cluster.idle(settleSeconds, idleSeconds));
                }
                if (parts.contains(Part.STARTUP)) {
                    startup.add(1, GROUPS, setting, cluster::restart);
                }
            }
        }
    }

    private void measureFailover() throws IOException, InterruptedException {
        Rounds rounds = reported(Part.FAILOVER, HostCluster.ELECTED);
        try (Workplace workplace = new Workplace(processes)) {
            HostCluster cluster = open(workplace);
            Setting setting = prepareIdle(cluster, Math.multiplyExact(led, Subject.HOST.processes()));
            for (HostCluster.Signal signal : HostCluster.Signal.values()) {
                for (int round = 1; round <= times.rounds(); round++) {
                    int trial = round;
                    rounds.add(round, GROUPS, setting.and("signal", signal), () -> cluster.failOver(trial, signal));
                }
            }
        }
    }

    /** One cluster grows through all sizes, and warms up at each: they take different code paths. */
    private void measureThroughput(List<Contender> oneGroup) throws IOException, InterruptedException {
        Rounds rounds = new Rounds(COMPARED, times.maxTries());
        String host = Subject.HOST.label();
        String node = Subject.BALSA.label();
        List<String> hosts = sofaJraft ? List.of(GROUPS, Subject.SOFA_JRAFT.label(), host) : List.of(GROUPS, host);
        List<String> nodes = Stream.concat(Stream.of(GROUPS), oneGroup.stream().map(Contender::label))
                .toList();
        reports.put(
                "throughput against a one-group host",
                new Report(hosts, Optional.of(host), COMPARED, rounds.measurements()));
        reports.put(
                "throughput against a standalone node",
                new Report(nodes, Optional.of(node), COMPARED, rounds.measurements()));
        try (Workplace workplace = new Workplace(processes)) {
            HostCluster cluster = open(workplace);
            List<ProcessGroup> baselines = new ArrayList<>();
            for (Contender contender : oneGroup) {
                baselines.add(workplace.open(contender, Set.of()));
            }
            for (int count : activeCounts()) {
                cluster.grow(count);
                for (int round = 0; round <= times.rounds(); round++) {
                    takeTurn(rounds, round, GROUPS, count, cluster::measure);
                    if (round > 0 || count == activeCounts().first()) {
                        for (ProcessGroup baseline : baselines) {
                            takeTurn(rounds, round, baseline.label(), count, baseline::measure);
                            baseline.awaitIdle();
                        }
                    }
                }
            }
        }
        if (sofaJraft) {
            measurePeer(rounds);
        }
    }

    /** Runs after the other subjects, because its timers use enough CPU time to disturb them even without load. */
    private void measurePeer(Rounds rounds) throws IOException, InterruptedException {
        try (Workplace workplace = new Workplace(processes)) {
            PeerHosts peer = new PeerHosts(workplace);
            for (int count : activeCounts().headSet(PeerHosts.MAX_GROUPS + 1)) {
                for (int round = 0; round <= times.rounds(); round++) {
                    takeTurn(
                            rounds,
                            round,
                            Subject.SOFA_JRAFT.label(),
                            count,
                            (order, warmup, seconds) -> peer.measure(count, order, warmup, seconds));
                }
            }
        }
    }

    private SortedSet<Integer> activeCounts() {
        SortedSet<Integer> counts = new TreeSet<>(groups);
        if (counts.size() > 1) {
            counts.remove(1); // every table has a one-group host
        }
        return counts;
    }

    private interface Turn {
        Map<String, Double> measure(LoadOrder order, double warmupSeconds, double seconds)
                throws IOException, InterruptedException;
    }

    /** Round 0 is the JIT warm-up. */
    private void takeTurn(Rounds rounds, int round, String subject, int count, Turn turn)
            throws IOException, InterruptedException {
        int outstanding = Math.max(concurrency, count);
        Setting setting = Setting.of(GROUPS, count).and("concurrency", outstanding);
        LoadOrder order =
                new LoadOrder(setting, Operation.COMMIT, "commits " + outstanding + " " + payloadBytes, Set.of());
        double warmup = round == 0 ? 0 : times.warmupSeconds();
        double seconds = round == 0 ? times.prewarmSeconds() : times.seconds();
        if (seconds > 0) {
            rounds.add(round, subject, setting, () -> withoutRoles(turn.measure(order, warmup, seconds)));
        }
    }

    /** A host is both leader and follower. */
    private static Map<String, Double> withoutRoles(Map<String, Double> values) {
        values.keySet().removeIf(name -> name.contains("leader") || name.contains("follower"));
        return values;
    }

    private Rounds reported(Part part, String... shown) {
        Rounds rounds = new Rounds(List.of(shown), 1);
        reports.put(part.toString(), new Report(List.of(GROUPS), Optional.empty(), List.of(), rounds.measurements()));
        return rounds;
    }

    private HostCluster open(Workplace workplace) throws IOException {
        ProcessGroup hosts = workplace.open(GROUPS, Subject.HOST, Set.of());
        if (facts.isEmpty()) {
            facts.putAll(processes.state(hosts, "commands of " + payloadBytes + " bytes; " + times));
        }
        return new HostCluster(hosts);
    }

    private Setting prepareIdle(HostCluster cluster, int count) throws IOException, InterruptedException {
        cluster.grow(count);
        cluster.fill(entries, payloadBytes);
        return Setting.of(GROUPS, count).and("commands per group", entries);
    }
}
