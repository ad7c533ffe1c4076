package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.FullLinks;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Decisions;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.workload.Workload;
import io.balsa.raft.testkit.world.DiskLosses;
import io.balsa.raft.testkit.world.DiskRollbacks;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;

/** One seed of the library's own simulation: a {@link ClusterRun}, and then the scripted scenarios that the seed draws. */
public final class LibraryRun {

    private final ClusterRun run;
    private final Optional<Trace> trace;

    /** The run of the plan drawn from this seed. */
    public LibraryRun(long seed) {
        this(Plan.of(seed));
    }

    public LibraryRun(Plan plan) {
        this(plan, new SeededDecisions(plan), new RegisterWorkload(plan), Optional.empty());
    }

    /** Prepares a run; {@link #run} executes it. */
    public LibraryRun(Plan plan, Decisions decisions, Workload workload, Optional<Trace> trace) {
        this.trace = trace;
        run = new ClusterRun(plan, decisions, workload, trace);
    }

    /** See {@link ClusterRun#checkingEveryEvent}. */
    public LibraryRun checkingEveryEvent() {
        run.checkingEveryEvent();
        return this;
    }

    /** Runs until the end or the first violation. */
    public RunResult run() {
        return run.run(() -> {
            run.runPhases();
            runScenario();
        });
    }

    /** For some seeds, also runs a scripted scenario, such as an upgrade, in a second run. Runs with another workload skip this. */
    private void runScenario() {
        if (!(run.workload() instanceof RegisterWorkload)) {
            return;
        }
        try {
            runScenario(Optional.empty());
        } catch (Violation found) {
            if (trace.isPresent()) {
                runScenario(trace); // repeat it with tracing; passing scenarios are not traced
            }
            throw found;
        }
    }

    private void runScenario(Optional<Trace> trace) {
        Plan plan = run.plan();
        Coverage coverage = run.coverage();
        Draws draws = Draws.stream(plan.seed(), "lifecycle");
        if (run.selfManagement().isPresent()) {
            if (draws.chance(DiskLosses.SHARE)) {
                run.world().addToHash(new LastCopyScenario(plan.seed(), trace).run(coverage));
            }
        } else if (run.witnesses().isPresent()) {
            if (draws.chance(0.3)) {
                new WitnessScenario(plan.seed(), trace, coverage).run();
            }
        } else if (draws.chance(0.1)) {
            new HistoryScenario(plan.seed(), trace).run(coverage);
        } else if (draws.chance(0.06)) {
            new UpgradeScenario(plan.seed(), trace).run(coverage);
        } else if (plan.has(Trait.DURABLE) && draws.chance(0.4)) {
            new DatabaseScenario(plan.seed(), trace, coverage).run();
        } else if (draws.chance(0.05)) {
            new LostMajorityScenario(plan.seed(), trace).run(coverage);
        } else if (draws.chance(0.2)) {
            new LostDisksScenario(plan.seed(), trace).run(coverage);
        } else if (draws.chance(0.08)) {
            new WaitingChangeScenario(plan.seed(), trace).run(coverage);
        } else if (draws.chance(DiskRollbacks.SHARE)) {
            new RollbackScenario(plan.seed(), trace).run(coverage);
        } else if (draws.chance(0.05)) {
            new SlowRestoreScenario(plan.seed(), trace).run(coverage);
        } else if (draws.chance(0.08)) {
            new FullDisksScenario(plan.seed(), trace).run(coverage);
        }
        if (plan.has(Trait.THIN_LINKS)
                && run.selfManagement().isEmpty()
                && run.witnesses().isEmpty()) {
            new FullLinksScenario(new ScriptedRun(FullLinks.plan(plan.seed(), /* windows= */ 1), trace)).run(coverage);
        }
        if (LevelScenario.follows(plan)) {
            new LevelScenario(plan, trace, coverage).run();
        }
    }
}
