package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.shrink.Scenario;
import io.balsa.raft.testkit.shrink.ScenarioText;
import io.balsa.raft.testkit.sweep.Verdict;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.Trace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code replay}: prints the trace of a run. */
@Command(name = "replay", description = "Run one seed or scenario and print its trace.")
final class ReplayCommand implements Callable<Integer> {

    /** What to run. */
    static final class Source {

        @Option(names = "--seed", paramLabel = "N", description = "The seed to replay.")
        private Optional<Long> seed = Optional.empty();

        @Parameters(paramLabel = "FILE", arity = "0..1", description = "A scenario file written by shrink.")
        private Optional<Path> file = Optional.empty();

        Source() {}
    }

    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Source source;

    @Option(names = "--messages", description = "Include every message in the trace.")
    private boolean messages;

    @Option(names = "--mermaid", description = "Print the end of the trace as a sequence diagram instead.")
    private boolean mermaid;

    @Mixin
    private HostsOption hosts = new HostsOption();

    @Option(
            names = "--last",
            paramLabel = "N",
            defaultValue = "80",
            description = "Number of final events in the diagram. Default: ${DEFAULT-VALUE}.")
    private int last;

    @Mixin
    private PlanOption cluster = new PlanOption();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    ReplayCommand() {}

    @Override
    public Integer call() {
        if (hosts.isSet()) {
            return replayHosts();
        }
        Optional<Scenario> scenario = source.file.map(ReplayCommand::read);
        Plan plan = scenario.map(Scenario::plan).orElseGet(() -> cluster.planOf(source.seed.orElse(0L)));
        PrintWriter out = spec.commandLine().getOut();
        SequenceDiagram diagram = new SequenceDiagram(plan.size(), last);
        Trace trace = mermaid ? diagram : new TextTrace(out, messages);
        RunResult result = new LibraryRun(
                        plan,
                        scenario.map(Scenario::decisions).orElseGet(() -> new SeededDecisions(plan)),
                        new RegisterWorkload(plan),
                        Optional.of(trace))
                .run();
        if (mermaid) {
            result.violation()
                    .ifPresent(found -> diagram.log(result.simulatedNanos(), "violation", found.getMessage() + ""));
            out.print(diagram);
        } else {
            out.println("options: " + plan);
            out.println(Findings.line(result));
        }
        out.flush();
        return Verdict.of(result).exitCode();
    }

    private int replayHosts() {
        cluster.rejectForHosts();
        if (source.seed.isEmpty() || mermaid) {
            throw new IllegalArgumentException("--hosts needs --seed and does not support --mermaid");
        }
        PrintWriter out = spec.commandLine().getOut();
        RunResult result = hosts.runOf(source.seed.get(), Optional.of(new TextTrace(out, messages)))
                .run();
        out.println("settings: " + result.plan().config());

        out.println(Findings.line(result));
        out.flush();
        return Verdict.of(result).exitCode();
    }

    /**
     * Reads a scenario file. If the file is unreadable or invalid, throws an IllegalArgumentException that names it.
     */
    static Scenario read(Path file) {
        try {
            return ScenarioText.read(Files.readString(file));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(file + " is not valid UTF-8; save it as UTF-8", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
        }
    }
}
