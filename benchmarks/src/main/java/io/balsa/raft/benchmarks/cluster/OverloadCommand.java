package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.Arrivals;
import io.balsa.raft.benchmarks.load.Arrivals.Outcomes;
import io.balsa.raft.benchmarks.load.Arrivals.Phase;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Labels;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code overload}: what clients get from a saturated or slow state machine. A backlog can last minutes, so each turn has a new cluster. */
@Command(
        name = "overload",
        description = "Independent arrivals with a 3 s deadline, at 10 ms per command: bursts, and a slow leader.")
public final class OverloadCommand implements Callable<Integer> {

    private static final String USEFUL = "useful commits/s";
    private static final int COST_MILLIS = 10;
    private static final int SLOW_COST_MILLIS = 50;
    private static final int NORMAL_RATE = 50;
    private static final int READ_RATE = 10;
    private static final int CLIENT_MAX_PENDING = 16_384; // the client's default
    private static final int SCHEDULE_DELIVERY_MILLIS = 300;
    private static final double NORMAL_SECONDS = 2;
    private static final double RECOVERY_SECONDS = 5;
    private static final double SLOW_SECONDS = 18;
    private static final double FULL_SERVICE_LATENCY_SECONDS = 0.5;

    enum Setup {
        BALSA,
        BALSA_LIMITED,
        BALSA_REMOTE,
        SOFA_JRAFT,
        SOFA_JRAFT_LIMITED;

        Subject subject() {
            return this == SOFA_JRAFT || this == SOFA_JRAFT_LIMITED ? Subject.SOFA_JRAFT : Subject.BALSA;
        }

        Set<NodeOption> options() {
            return this == BALSA_LIMITED || this == SOFA_JRAFT_LIMITED ? Set.of(NodeOption.QUEUE_LIMIT) : Set.of();
        }

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    enum Part {
        BURST,
        SLOW_LEADER;

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    @Option(names = "--subjects", split = ",", description = "Subjects to compare: ${COMPLETION-CANDIDATES}.")
    private List<Setup> setups = List.of(Setup.BALSA, Setup.BALSA_LIMITED, Setup.BALSA_REMOTE);

    @Option(names = "--parts", split = ",", description = "What to measure: ${COMPLETION-CANDIDATES}.")
    private List<Part> parts = List.of(Part.values());

    @Option(
            names = "--rate",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Commands per second in a burst; the capacity is 100.")
    private List<Integer> rates = List.of(80, 200, 1000);

    @Option(names = "--seconds", converter = Numbers.Positive.class, description = "Length of a burst.")
    private int seconds = 12;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int roundCount = 1;

    @Option(names = "--tries", converter = Numbers.Positive.class, description = "Attempts at a disturbed round.")
    private int maxTries = 2;

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    private final PeerFailures failures = new PeerFailures();
    private final Map<String, Object> facts = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        setups.forEach(setup -> processes.check(setup.subject()));
        Map<String, Report> reports = new LinkedHashMap<>();
        for (Part part : parts) {
            reports.put(part.toString(), measure(part));
        }
        Report.publish(reports, processes.json(), failures.addedTo(facts));
        return failures.exitCode();
    }

    private Report measure(Part part) throws IOException, InterruptedException {
        Rounds rounds = new Rounds(List.of(USEFUL), maxTries, processes.calibrator());
        for (int round = 1; round <= roundCount; round++) {
            int number = round;
            for (int rate : part == Part.BURST ? rates : List.of(NORMAL_RATE)) {
                for (Setup setup : setups) {
                    Rounds.Trial trial = () -> measure(part, setup, rate, number);
                    attempt(setup, () -> rounds.add(number, setup.toString(), Setting.of("rate", rate), trial));
                }
            }
        }
        for (Setup setup : setups) {
            attempt(setup, () -> rounds.repeatDisturbed(setup.toString()));
        }
        List<String> labels = setups.stream().distinct().map(Setup::toString).toList();
        return new Report(labels, Optional.empty(), List.of(), rounds.measurements());
    }

    private Map<String, Double> measure(Part part, Setup setup, int rate, long seed)
            throws IOException, InterruptedException {
        try (Workplace workplace = new Workplace(processes)) {
            Turn turn = new Turn(workplace, setup);
            if (facts.isEmpty()) {
                facts.putAll(processes.state(
                        turn.group,
                        roundCount + (roundCount == 1 ? " round" : " rounds") + " in new processes, with bursts of "
                                + seconds + " s"));
            }
            long term = turn.term();
            Map<String, Double> values = part == Part.BURST ? turn.burst(seed, rate, seconds) : turn.slowLeader(seed);
            values.put("elections", (double) (turn.term() - term));
            turn.kill();
            return values;
        }
    }

    private void attempt(Setup setup, PeerFailures.Work work) throws IOException, InterruptedException {
        if (setup.subject().isOtherLibrary()) {
            failures.attempt(setup.toString(), work);
        } else {
            work.run();
        }
    }

    /** One cluster and its load. Every node gets the schedule and sends requests only while it leads, so the load follows the leader. */
    private static final class Turn {

        private final ProcessGroup group;
        private final List<ChildProcess> nodes;
        private final List<ChildProcess> writers;
        private final ChildProcess firstLeader;
        private final long startEpochMillis;

        Turn(Workplace workplace, Setup setup) throws IOException, InterruptedException {
            group = workplace.open(setup.subject(), setup.options());
            nodes = group.processes();
            group.askAll("cost " + COST_MILLIS);
            firstLeader = group.awaitLeader();
            if (setup == Setup.BALSA_REMOTE) {
                writers = List.of(workplace.startClient(group, CLIENT_MAX_PENDING, Arrivals.DEADLINE));
                writers.get(0).ask("commit");
            } else {
                writers = nodes;
                firstLeader.ask("commit");
            }
            startEpochMillis = System.currentTimeMillis() + SCHEDULE_DELIVERY_MILLIS;
        }

        /** The first half of a burst only fills the queues, so the rate and the health are those of the second. */
        Map<String, Double> burst(long seed, int rate, int seconds) throws IOException, InterruptedException {
            double middle = NORMAL_SECONDS + seconds / 2.0;
            double end = NORMAL_SECONDS + seconds;
            double recovered = end + RECOVERY_SECONDS;
            Arrivals commands = Arrivals.poisson(
                    seed,
                    new Phase(NORMAL_RATE, NORMAL_SECONDS),
                    new Phase(rate, end),
                    new Phase(NORMAL_RATE, recovered + 1));
            Arrivals queries = Arrivals.poisson(-seed, new Phase(READ_RATE, end));
            offer(writers, "writes", commands);
            offer(nodes, "reads", queries);
            Map<String, Double> health = group.isOtherLibrary() ? Map.of() : pollHealth(middle, end);
            Outcomes writes = commands.outcomes(ChildProcess.askAll(writers, "outcomes writes"));
            Outcomes reads = queries.outcomes(ChildProcess.askAll(nodes, "outcomes reads"));
            Map<String, Double> values = new LinkedHashMap<>();
            values.put(USEFUL, writes.usefulPerSecond(middle, end));
            values.put("p50 5 s after ms", writes.millis(0.5, recovered, recovered + 1));
            values.put("slowest read ms", reads.millis(1, NORMAL_SECONDS, end));
            values.putAll(health);
            return values;
        }

        Map<String, Double> slowLeader(long seed) throws IOException, InterruptedException {
            double end = NORMAL_SECONDS + SLOW_SECONDS;
            double lastSeconds = end - 3;
            Arrivals commands = Arrivals.poisson(seed, new Phase(NORMAL_RATE, end));
            offer(writers, "writes", commands);
            sleepUntil(NORMAL_SECONDS);
            firstLeader.ask("cost " + SLOW_COST_MILLIS);
            Outcomes writes = commands.outcomes(ChildProcess.askAll(writers, "outcomes writes"));
            double restored = Math.max(NORMAL_SECONDS, writes.lastSlowerThan(FULL_SERVICE_LATENCY_SECONDS));
            Map<String, Double> values = new LinkedHashMap<>();
            values.put(USEFUL, writes.usefulPerSecond(lastSeconds, end));
            values.put("seconds to full service", restored < lastSeconds ? restored - NORMAL_SECONDS : Double.NaN);
            return values;
        }

        private void offer(List<ChildProcess> senders, String kind, Arrivals arrivals) throws IOException {
            ChildProcess.askAll(senders, "offer " + kind + " " + startEpochMillis + " " + arrivals.toWord());
        }

        private Map<String, Double> pollHealth(double from, double to) throws IOException, InterruptedException {
            int polls = 20;
            int overloaded = 0;
            int ready = 0;
            for (int poll = 0; poll < polls; poll++) {
                sleepUntil(from + (to - from) * poll / polls);
                overloaded += ChildProcess.askAll(nodes, "overloaded").contains("true") ? 1 : 0;
                ready += ChildProcess.askAll(nodes, "ready").contains("false") ? 0 : 1;
            }
            return Map.of(
                    "% of time OVERLOADED", 100.0 * overloaded / polls, "% of time all ready", 100.0 * ready / polls);
        }

        private void sleepUntil(double second) throws InterruptedException {
            Seconds.sleep(second - (System.currentTimeMillis() - startEpochMillis) / 1e3);
        }

        long term() throws IOException {
            return ChildProcess.askAll(nodes, "term").stream()
                    .mapToLong(Long::parseLong)
                    .reduce(0, Math::max);
        }

        /** An orderly close would wait for the backlog. */
        void kill() throws InterruptedException {
            nodes.forEach(ChildProcess::destroy); // at once, or the others would log the loss of each
            for (List<ChildProcess> processes : List.of(writers, nodes)) {
                for (ChildProcess process : processes) {
                    process.kill();
                }
            }
        }
    }
}
