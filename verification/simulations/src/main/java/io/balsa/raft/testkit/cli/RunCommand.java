package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.sweep.Failure;
import io.balsa.raft.testkit.sweep.Verdict;
import io.balsa.raft.testkit.world.RunResult;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code run}: runs one seed. */
@Command(name = "run", description = "Run one seed and print its result.")
final class RunCommand implements Callable<Integer> {

    @Option(names = "--seed", paramLabel = "N", required = true, description = "The seed that determines the run.")
    private long seed;

    @Option(
            names = "--in-steps",
            description = "Cross-check all servers after every event. Slower; does not change the run.")
    private boolean checkEveryEvent;

    @Mixin
    private PlanOption cluster = new PlanOption();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    RunCommand() {}

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Plan plan = cluster.planOf(seed);
        out.println("options: " + plan);
        LibraryRun run = new LibraryRun(plan);
        RunResult result = (checkEveryEvent ? run.checkingEveryEvent() : run).run();
        out.println(Findings.line(result));
        result.violation()
                .ifPresent(found ->
                        out.print(Findings.of(new Failure(plan, result.events(), result.simulatedNanos(), found))));
        out.flush();
        return Verdict.of(result).exitCode();
    }
}
