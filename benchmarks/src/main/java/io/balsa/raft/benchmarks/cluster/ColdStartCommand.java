package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.measure.Compilations;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import io.balsa.raft.benchmarks.report.RateCurve;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.support.Numbers;
import io.balsa.raft.benchmarks.support.Seconds;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code cold-start}: the commit rate over time. Each round starts a new cluster of each subject in turn. */
@Command(
        name = "cold-start",
        description = "The commit rate of new processes over time, and the work of their JIT compilers.")
public final class ColdStartCommand implements Callable<Integer> {

    @Option(names = "--subjects", split = ",", description = "Subjects to compare: ${COMPLETION-CANDIDATES}.")
    private List<Subject> subjects = List.of(Subject.BALSA, Subject.BALSA_TLS);

    @Option(names = "--concurrency", converter = Numbers.Positive.class, description = "Commands outstanding.")
    private int concurrency = 1024;

    @Option(names = "--payload", converter = Numbers.Positive.class, description = "Command size in bytes.")
    private int payloadBytes = 256;

    @Option(names = "--rounds", converter = Numbers.Positive.class, description = "Number of interleaved rounds.")
    private int roundCount = 3;

    @Option(names = "--seconds", converter = Numbers.Positive.class, description = "Seconds of load in each round.")
    private int seconds = 90;

    @Option(names = "--tries", converter = Numbers.Positive.class, description = "Attempts at a disturbed round.")
    private int maxTries = 2;

    @Mixin
    private BuildOptions builds = new BuildOptions();

    @Mixin
    private ProcessOptions processes = new ProcessOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private final PeerFailures failures = new PeerFailures();
    private final Map<String, Object> facts = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (seconds < RateCurve.COLD_SECONDS) {
            throw new ParameterException(spec.commandLine(), "--seconds must be at least " + RateCurve.COLD_SECONDS);
        }
        subjects.forEach(processes::check);
        List<Contender> contenders = builds.contenders(subjects);
        LoadOrder order = LoadOrder.of(LoadKind.ASYNC, concurrency, payloadBytes);
        Rounds rounds = new Rounds(RateCurve.COMPARED, maxTries, processes.calibrator());
        for (int round = 1; round <= roundCount; round++) {
            for (Contender contender : contenders) {
                int number = round;
                attempt(
                        contender,
                        () -> rounds.add(number, contender.label(), order.setting(), () -> measure(contender, order)));
            }
        }
        for (Contender contender : contenders) {
            attempt(contender, () -> rounds.repeatDisturbed(contender.label()));
        }
        List<String> labels = contenders.stream().map(Contender::label).toList();
        new Report(labels, Optional.empty(), RateCurve.COMPARED, rounds.measurements())
                .publish(processes.json(), failures.addedTo(facts));
        return failures.exitCode();
    }

    /**
     * If another library (a peer subject) fails, the run continues without it. Any other subject's failure ends the
     * run.
     */
    private void attempt(Contender contender, PeerFailures.Work work) throws IOException, InterruptedException {
        if (contender.subject().isOtherLibrary()) {
            failures.attempt(contender.label(), work);
        } else {
            work.run();
        }
    }

    private Map<String, Double> measure(Contender contender, LoadOrder order) throws IOException, InterruptedException {
        try (Workplace workplace = new Workplace(processes)) {
            ProcessGroup group = workplace.open(contender, Set.of(NodeOption.COMPILATION_LOG));
            group.askAll("leads"); // a process replies once it has started
            Map<String, Double> values = load(group.awaitLeader(), order).values();
            values.put(RateCurve.JIT_SECONDS, ChildProcess.compilerSeconds(group.processes()));
            for (int id = 1; id <= group.subject().processes(); id++) {
                Compilations compilations = Compilations.ofLog(Files.readAllLines(group.compilationLog(id)));
                values.merge("C2 compilations, all", (double) compilations.count(), Double::sum);
                values.merge("C2 recompilations, all", (double) compilations.repeated(), Double::sum);
            }
            if (facts.isEmpty()) {
                facts.putAll(processes.state(group, roundCount + " rounds of " + seconds + " s in new processes"));
            }
            return values;
        }
    }

    private RateCurve load(ChildProcess leader, LoadOrder order) throws IOException, InterruptedException {
        RateCurve curve = new RateCurve();
        leader.ask(order.words());
        while (curve.seconds() < seconds) {
            Seconds.sleep(1);
            // The reply has the time since the load began, and the commits since the previous reply.
            LoadResult sample = LoadResult.ofLine(leader.ask("end"));
            curve.add(sample.seconds(), sample.operations());
        }
        leader.ask("stop");
        return curve;
    }
}
