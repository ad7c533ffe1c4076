package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Peers;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Setting;
import io.balsa.raft.benchmarks.support.Labels;
import io.balsa.raft.benchmarks.support.Numbers;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code overload}: what clients get from a saturated or slow state machine. A backlog can last minutes, so each turn has a new cluster. */
@Command(
        name = "overload",
        description = "Requests with a 3 s deadline in bursts and at a slow leader, and reads during a bulk load.")
public final class OverloadCommand implements Callable<Integer> {

    enum Part {
        BURST,
        SLOW_LEADER,
        TWICE_CAPACITY,
        BULK_LOAD;

        boolean hasFixedSchedule() {
            return this == BURST || this == SLOW_LEADER;
        }

        boolean fits(OverloadSetup setup) {
            return hasFixedSchedule() == setup.fitsFixedSchedules();
        }

        List<String> figures() {
            return switch (this) {
                case BURST, SLOW_LEADER -> List.of(OverloadTurn.USEFUL);
                case TWICE_CAPACITY -> List.of(OverloadTurn.SHARE, OverloadTurn.CAPACITY, OverloadTurn.USEFUL);
                case BULK_LOAD -> List.of(OverloadTurn.SLOWEST_READ, OverloadTurn.COMMITS);
            };
        }

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    /** A subject on one build. */
    private record Entrant(OverloadSetup setup, Contender contender) {

        String label() {
            return contender.label();
        }
    }

    @Option(names = "--subjects", split = ",", description = "Subjects to compare: ${COMPLETION-CANDIDATES}.")
    private List<OverloadSetup> setups =
            List.of(OverloadSetup.BALSA, OverloadSetup.BALSA_LIMITED, OverloadSetup.BALSA_REMOTE);

    @Option(
            names = "--parts",
            split = ",",
            showDefaultValue = Help.Visibility.NEVER,
            description = "What to measure: ${COMPLETION-CANDIDATES}. By default, all parts that the subjects have.")
    private List<Part> parts = List.of();

    @Option(
            names = "--rate",
            split = ",",
            converter = Numbers.Positive.class,
            description = "Commands per second in a burst; the capacity is 100.")
    private List<Integer> rates = List.of(80, 200, 1000);

    @Option(
            names = "--seconds",
            converter = Numbers.Positive.class,
            description = "Length of a burst, and limit of a bulk load.")
    private int seconds = 12;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int roundCount = 1;

    @Option(names = "--tries", converter = Numbers.Positive.class, description = "Attempts at a disturbed round.")
    private int maxTries = 2;

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final PeerFailures failures = new PeerFailures();
    private final Map<String, Object> facts = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Part> chosen = parts.isEmpty()
                ? Stream.of(Part.values())
                        .filter(part -> setups.stream().anyMatch(part::fits))
                        .toList()
                : parts;
        check(chosen);
        Map<String, Report> reports = new LinkedHashMap<>();
        for (Part part : chosen) {
            reports.put(part.toString(), measure(part));
        }
        Report.publish(reports, processes.json(), failures.addedTo(facts));
        return failures.exitCode();
    }

    private void check(List<Part> chosen) {
        setups.forEach(setup -> processes.check(setup.subject()));
        if (setups.contains(OverloadSetup.ROCKSDB) && Peers.find().isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "rocksdb needs benchmarks.jar, because peers.jar has an older RocksDB");
        }
        for (Part part : chosen) {
            if (setups.stream().noneMatch(part::fits)) {
                throw new ParameterException(
                        spec.commandLine(),
                        part + " needs one of the subjects "
                                + Stream.of(OverloadSetup.values())
                                        .filter(part::fits)
                                        .toList());
            }
        }
    }

    private Report measure(Part part) throws IOException, InterruptedException {
        List<Entrant> entrants = entrants(part);
        Rounds rounds = new Rounds(part.figures(), maxTries, processes.calibrator());
        for (int round = 1; round <= roundCount; round++) {
            int number = round;
            for (int rate : part == Part.BURST ? rates : List.of(OverloadTurn.NORMAL_RATE)) {
                Setting setting = part.hasFixedSchedule() ? Setting.of("rate", rate) : Setting.of("seconds", seconds);
                for (Entrant entrant : entrants) {
                    Rounds.Trial trial = () -> measure(part, entrant, rate, number);
                    attempt(entrant.setup(), () -> rounds.add(number, entrant.label(), setting, trial));
                }
            }
        }
        for (Entrant entrant : entrants) {
            attempt(entrant.setup(), () -> rounds.repeatDisturbed(entrant.label()));
        }
        List<String> labels = entrants.stream().map(Entrant::label).toList();
        return new Report(labels, Optional.empty(), part.figures(), rounds.measurements());
    }

    private List<Entrant> entrants(Part part) {
        List<Contender> contenders =
                builds.contenders(setups.stream().map(OverloadSetup::subject).toList());
        return setups.stream()
                .distinct()
                .filter(part::fits)
                .flatMap(setup -> contenders.stream()
                        .filter(contender -> contender.subject() == setup.subject())
                        .map(contender -> new Entrant(setup, contender.named(setup.toString()))))
                .toList();
    }

    private Map<String, Double> measure(Part part, Entrant entrant, int rate, long seed)
            throws IOException, InterruptedException {
        Set<NodeOption> options = new HashSet<>(entrant.setup().options());
        if (part == Part.TWICE_CAPACITY) {
            options.add(NodeOption.QUEUE_LIMIT);
        }
        try (Workplace workplace = new Workplace(processes)) {
            ProcessGroup group = workplace.open(entrant.contender(), options);
            OverloadTurn turn = new OverloadTurn(workplace, group, entrant.setup());
            if (facts.isEmpty()) {
                facts.putAll(processes.state(
                        group,
                        roundCount + (roundCount == 1 ? " round" : " rounds") + " in new processes, with bursts of "
                                + seconds + " s"));
            }
            long term = turn.term();
            Map<String, Double> values = switch (part) {
                case BURST -> turn.burst(seed, rate, seconds);
                case SLOW_LEADER -> turn.slowLeader(seed);
                case TWICE_CAPACITY -> turn.twiceCapacity(seed, seconds);
                case BULK_LOAD -> turn.bulkLoad(seconds);
            };
            values.put("elections", (double) (turn.term() - term));
            turn.kill();
            return values;
        }
    }

    private void attempt(OverloadSetup setup, PeerFailures.Work work) throws IOException, InterruptedException {
        if (setup.subject().isOtherLibrary()) {
            failures.attempt(setup.toString(), work);
        } else {
            work.run();
        }
    }
}
