package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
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
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code groups}: what many groups cost on three hosts. After a failure it still reports what it has measured. */
@Command(name = "groups", description = "Idle cost, startup, failover and throughput of hosts with many groups.")
public final class GroupsCommand implements Callable<Integer> {

    private static final String GROUPS = "groups";
    private static final String CREATION = "creation"; // the startup part reports it too
    private static final List<String> COMPARED = ClusterUsage.comparedWithoutRoles();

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
            split = ",",
            converter = Numbers.Positive.class,
            description = "Commands outstanding in total; raised to one per busy group. The first value warms up.")
    private List<Integer> concurrency = List.of(1024);

    @Option(
            names = "--busy",
            split = ",",
            converter = Numbers.Positive.class,
            showDefaultValue = Help.Visibility.NEVER,
            description = "After loading all groups, also measure with commands for only this many.")
    private List<Integer> busy = List.of();

    @Option(
            names = "--vary-at",
            split = ",",
            converter = Numbers.Positive.class,
            showDefaultValue = Help.Visibility.NEVER,
            description = "Apply --busy, and each --concurrency after the first, only at these numbers of groups.")
    private List<Integer> varyAt = List.of();

    @Option(
            names = "--load",
            converter = LoadChoice.ClosedLoopConverter.class,
            description = "How each host proposes: async, blocking, virtual or callbacks.")
    private LoadKind load = LoadKind.ASYNC;

    @Option(names = "--no-standalone", description = "Do not compare throughput with a standalone node.")
    private boolean noStandalone;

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

    private final PeerFailures failures = new PeerFailures();
    private final Map<String, Object> facts = new LinkedHashMap<>();
    private final Map<String, Supplier<Report>> reports = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!groups.containsAll(varyAt)) {
            throw new ParameterException(spec.commandLine(), "--vary-at needs counts that are among --groups");
        }
        if (!busy.isEmpty() && Collections.max(busy) >= Collections.max(varyAt.isEmpty() ? groups : varyAt)) {
            throw new ParameterException(spec.commandLine(), "--busy needs a larger number of groups");
        }
        if (sofaJraft) {
            if (Collections.min(activeCounts()) > PeerHosts.MAX_GROUPS) {
                throw new ParameterException(
                        spec.commandLine(), "--sofa-jraft needs a --groups count of at most " + PeerHosts.MAX_GROUPS);
            }
            processes.check(Subject.SOFA_JRAFT);
        }
        List<Contender> hosts = builds.contenders(List.of(Subject.HOST)).stream()
                .map(build -> build.named(GROUPS))
                .toList();
        try {
            if (parts.contains(Part.IDLE) || parts.contains(Part.STARTUP)) {
                measureIdleAndStartup(hosts);
            }
            if (parts.contains(Part.FAILOVER)) {
                measureFailover(hosts);
            }
            if (parts.contains(Part.THROUGHPUT)) {
                measureThroughput(hosts);
            }
        } finally {
            Map<String, Report> measured = new LinkedHashMap<>();
            reports.forEach((name, report) -> measured.put(name, report.get()));
            measured.values().removeIf(report -> report.measurements().isEmpty());
            Report.publish(measured, processes.json(), failures.addedTo(facts));
        }
        return failures.exitCode();
    }

    private void measureIdleAndStartup(List<Contender> hosts) throws IOException, InterruptedException {
        Rounds creation = reported(CREATION, hosts, HostCluster.ELECTED);
        Rounds idle = reported(Part.IDLE.toString(), hosts, HostCluster.CPU, HostCluster.HEAP);
        Rounds startup = reported(Part.STARTUP.toString(), hosts, HostCluster.ELECTED, HostCluster.HEAP);
        for (int count : groups) {
            for (Contender build : hosts) {
                try (Workplace workplace = new Workplace(processes)) {
                    HostCluster cluster = open(workplace, build);
                    if (parts.contains(Part.STARTUP)) {
                        creation.add(1, build.label(), Setting.of(GROUPS, count), () -> cluster.create(count));
                    }
                    Setting setting = prepareIdle(cluster, count);
                    if (parts.contains(Part.IDLE)) {
                        idle.add(1, build.label(), setting, () -> cluster.idle(settleSeconds, idleSeconds));
                    }
                    if (parts.contains(Part.STARTUP)) {
                        startup.add(1, build.label(), setting, cluster::restart);
                    }
                }
            }
        }
    }

    private void measureFailover(List<Contender> hosts) throws IOException, InterruptedException {
        Rounds rounds = reported(Part.FAILOVER.toString(), hosts, HostCluster.ELECTED);
        for (Contender build : hosts) {
            try (Workplace workplace = new Workplace(processes)) {
                HostCluster cluster = open(workplace, build);
                Setting setting = prepareIdle(cluster, Math.multiplyExact(led, Subject.HOST.processes()));
                for (Signal signal : Signal.values()) {
                    for (int round = 1; round <= times.rounds(); round++) {
                        int trial = round;
                        rounds.add(
                                round,
                                build.label(),
                                setting.and("signal", signal),
                                () -> cluster.failOver(trial, signal));
                    }
                }
                rounds.repeatDisturbed();
            }
        }
    }

    /** Each build's cluster grows through all sizes, and warms up at each: they take different code paths. */
    private void measureThroughput(List<Contender> hosts) throws IOException, InterruptedException {
        List<Contender> oneGroup = new ArrayList<>(List.of(Contender.of(Subject.HOST)));
        if (!noStandalone) {
            oneGroup.addAll(builds.contenders(List.of(Subject.BALSA)));
        }
        Rounds rounds = reportedThroughput(hosts, oneGroup);
        try (Workplace workplace = new Workplace(processes)) {
            List<HostCluster> clusters = new ArrayList<>();
            for (Contender build : hosts) {
                clusters.add(open(workplace, build));
            }
            List<ProcessGroup> baselines = new ArrayList<>();
            for (Contender contender : oneGroup) {
                baselines.add(workplace.open(contender, Set.of()));
            }
            for (ProcessGroup baseline : baselines) {
                warmUp(
                        times.jitWarmUp(),
                        baseline.label(),
                        firstLoad(activeCounts().first()),
                        turnOf(baseline));
            }
            for (int count : activeCounts()) {
                for (HostCluster cluster : clusters) {
                    cluster.grow(count);
                    warmUp(times.jitWarmUp(), cluster.label(), firstLoad(count), cluster::measure);
                }
                for (GroupLoad each : loads(count)) {
                    measureRounds(rounds, each, clusters, baselines);
                }
            }
        }
        if (sofaJraft) {
            failures.attempt(Subject.SOFA_JRAFT.label(), () -> measurePeer(rounds));
        }
    }

    private void measureRounds(Rounds rounds, GroupLoad each, List<HostCluster> clusters, List<ProcessGroup> baselines)
            throws IOException, InterruptedException {
        if (each.leavesGroupsIdle()) {
            // The log's collector needs time to reach the entries of the groups that are now idle.
            for (HostCluster cluster : clusters) {
                warmUp(times.followingWarmUp(), cluster.label(), each, cluster::measure);
            }
        }
        times.run(rounds, each.setting(), Subject.HOST.label(), round -> {
            for (HostCluster cluster : clusters) {
                takeTurn(rounds, round, cluster.label(), each, cluster::measure);
            }
            for (ProcessGroup baseline : baselines) {
                takeTurn(rounds, round, baseline.label(), each, turnOf(baseline));
            }
        });
    }

    /** Runs after the other subjects, because its timers use enough CPU time to disturb them even without load. */
    private void measurePeer(Rounds rounds) throws IOException, InterruptedException {
        try (Workplace workplace = new Workplace(processes)) {
            PeerHosts peer = new PeerHosts(workplace);
            for (int count : activeCounts().headSet(PeerHosts.MAX_GROUPS + 1)) {
                peer.grow(count);
                warmUp(times.jitWarmUp(), Subject.SOFA_JRAFT.label(), firstLoad(count), peer::measure);
                for (GroupLoad each : loads(count)) {
                    for (int round = 1; round <= times.rounds() && !each.leavesGroupsIdle(); round++) {
                        takeTurn(rounds, round, Subject.SOFA_JRAFT.label(), each, peer::measure);
                    }
                }
                rounds.repeatDisturbed();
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

    private GroupLoad firstLoad(int count) {
        return new GroupLoad(count, count, concurrency.get(0), load, payloadBytes);
    }

    /** The loads on all groups come first, and leave a log in each. */
    private List<GroupLoad> loads(int count) {
        if (!varyAt.isEmpty() && !varyAt.contains(count)) {
            return List.of(firstLoad(count));
        }
        return Stream.concat(
                        concurrency.stream().map(total -> new GroupLoad(count, count, total, load, payloadBytes)),
                        busy.stream()
                                .filter(few -> few < count)
                                .map(few -> new GroupLoad(count, few, concurrency.get(0), load, payloadBytes)))
                .distinct()
                .toList();
    }

    private interface Turn {
        Map<String, Double> measure(GroupLoad load, double warmupSeconds, double seconds)
                throws IOException, InterruptedException;
    }

    private static Turn turnOf(ProcessGroup oneGroup) {
        return (each, warmupSeconds, seconds) -> oneGroup.takeTurn(each.order(), warmupSeconds, seconds);
    }

    private static void warmUp(WarmUp warmUp, String subject, GroupLoad each, Turn turn)
            throws IOException, InterruptedException {
        warmUp.run(subject, List.of(seconds -> turn.measure(each, 0, seconds)));
    }

    private void takeTurn(Rounds rounds, int round, String subject, GroupLoad each, Turn turn)
            throws IOException, InterruptedException {
        rounds.add(
                round,
                subject,
                each.setting(),
                () -> ClusterUsage.withoutRoles(turn.measure(each, times.warmupSeconds(), times.seconds())));
    }

    private Rounds reported(String name, List<Contender> hosts, String... shown) {
        Rounds rounds = new Rounds(List.of(shown), times.maxTries(), processes.calibrator());
        reports.put(
                name,
                () -> new Report(labels(hosts, List.of()), Optional.empty(), List.of(shown), rounds.measurements()));
        return rounds;
    }

    private Rounds reportedThroughput(List<Contender> hosts, List<Contender> oneGroup) {
        Rounds rounds = new Rounds(COMPARED, times.maxTries(), processes.calibrator());
        List<Contender> others =
                Contender.of(sofaJraft ? List.of(Subject.SOFA_JRAFT, Subject.HOST) : List.of(Subject.HOST));
        reports.put(
                "throughput against a one-group host",
                () -> new Report(
                        labels(hosts, others), Optional.of(Subject.HOST.label()), COMPARED, rounds.measurements()));
        if (!noStandalone) {
            reports.put(
                    "throughput against a standalone node",
                    () -> new Report(
                            labels(hosts, oneGroup),
                            Optional.of(Subject.BALSA.label()),
                            COMPARED,
                            rounds.measurements()));
        }
        return rounds;
    }

    private static List<String> labels(List<Contender> hosts, List<Contender> others) {
        return Stream.concat(hosts.stream(), others.stream())
                .map(Contender::label)
                .toList();
    }

    private HostCluster open(Workplace workplace, Contender build) throws IOException {
        ProcessGroup hosts = workplace.open(build, Set.of());
        if (facts.isEmpty()) {
            facts.putAll(processes.state(hosts, work()));
        }
        return new HostCluster(hosts);
    }

    private String work() {
        return "commands of " + payloadBytes + " bytes"
                + parts.stream().map(part -> "; " + work(part)).collect(Collectors.joining());
    }

    private String work(Part part) {
        return switch (part) {
            case IDLE -> "the worst host, over " + idleSeconds + " s from " + settleSeconds + " s after the load";
            case STARTUP -> "one creation of all groups, and one restart with a warm page cache";
            case FAILOVER -> times.rounds() + " failures for each signal, without client traffic";
            case THROUGHPUT -> times.toString();
        };
    }

    private Setting prepareIdle(HostCluster cluster, int count) throws IOException, InterruptedException {
        cluster.grow(count);
        cluster.fill(entries, payloadBytes);
        return Setting.of(GROUPS, count).and("commands per group", entries);
    }
}
