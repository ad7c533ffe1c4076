package io.balsa.raft.testkit;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.testkit.cluster.ClusterRun;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.workload.Application;
import io.balsa.raft.testkit.workload.CommandWorkload;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import io.balsa.raft.testkit.workload.UserFault;
import io.balsa.raft.testkit.world.RunResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs the seeds of a simulation. */
final class SeedRuns<M extends StateMachine> {

    private final Simulation<M> simulation;
    private int done;
    private int failed;

    SeedRuns(Simulation<M> simulation) {
        this.simulation = simulation;
    }

    /** Runs all seeds and returns their outcomes in order. */
    List<SeedRun> all() {
        return simulation.threads() == 1 || simulation.seeds() == 1 ? sequentially() : inParallel();
    }

    private List<SeedRun> sequentially() {
        List<SeedRun> runs = new ArrayList<>();
        for (int i = 0; i < simulation.seeds(); i++) {
            runs.add(runAndReportProgress(simulation.firstSeed() + i));
        }
        return runs;
    }

    private List<SeedRun> inParallel() {
        ExecutorService pool =
                Executors.newFixedThreadPool(Math.min(simulation.threads(), simulation.seeds()), task -> {
                    Thread thread = new Thread(task, "simulation");
                    thread.setDaemon(true);
                    return thread;
                });
        try {
            List<Future<SeedRun>> futures = new ArrayList<>();
            for (int i = 0; i < simulation.seeds(); i++) {
                long seed = simulation.firstSeed() + i;
                futures.add(pool.submit(() -> runAndReportProgress(seed)));
            }
            List<SeedRun> runs = new ArrayList<>();
            for (Future<SeedRun> future : futures) {
                runs.add(future.get());
            }
            return runs;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + simulation, e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    private SeedRun runAndReportProgress(long seed) {
        SeedRun run = run(seed, Optional.empty());
        synchronized (this) {
            done++;
            failed += run.failure().isPresent() ? 1 : 0;
            simulation.onProgress().accept(new SimulationProgress(done, simulation.seeds(), failed));
        }
        return run;
    }

    /** The trace of one seed. */
    String trace(long seed) {
        TextTrace trace = new TextTrace();
        Plan plan = simulation.plan(seed);
        trace.logNow("seed " + seed, plan.toString());
        SeedRun run = run(seed, Optional.of(trace));
        trace.logNow("seed " + seed, run.totals().toString());
        trace.logNow(
                "seed " + seed, run.failure().map(SimulationFailure::toString).orElse("nothing was found"));
        return trace.text();
    }

    private SeedRun run(long seed, Optional<TextTrace> trace) {
        return run(seed, simulation.application(), trace);
    }

    private SeedRun run(long seed, Application<M> application, Optional<TextTrace> trace) {
        Plan plan = simulation.plan(seed);
        CommandWorkload<M> workload =
                new CommandWorkload<>(application, plan.config().maxCommandBytes(), trace.map(text -> text::logNow));
        ClusterRun run = new ClusterRun(plan, new SeededDecisions(plan), workload, trace.map(text -> text));
        simulation.clientSetup().ifPresent(run::addClients);
        application
                .upgrade()
                .ifPresentOrElse(
                        upgrade -> run.addUpgrade(upgrade.oldLevel(), upgrade.newLevel()),
                        () -> run.startAtLevel(application.level()));
        try {
            RunResult result = run.run();
            Optional<UserFault> closeFailure = workload.closeMachines();
            if (workload.requiredLevel() > application.level()) {
                trace.ifPresent(text ->
                        text.logNow("seed " + seed, "starts again at application level " + workload.requiredLevel()));
                return run(seed, application.withLevel(workload.requiredLevel()), trace);
            }
            return new SeedRun(
                    result.hash() * 31 + workload.hash(),
                    totalsOf(result),
                    result.violation().or(() -> closeFailure).map(found -> failureOf(plan, found)));
        } catch (RuntimeException | AssertionError e) {
            return new SeedRun(0, SimulationTotals.none(), Optional.of(failureOf(plan, e)));
        } finally {
            var _ = workload.closeMachines(); // after an exception, a failure to close is not reported
        }
    }

    private static SimulationTotals totalsOf(RunResult result) {
        OutcomeCounts outcomes = result.outcomes();
        return new SimulationTotals(
                Duration.ofNanos(result.simulatedNanos()),
                result.events(),
                result.committed(),
                result.coverage().of(Counter.ELECTIONS_WON),
                result.scheduledFaults(),
                result.crashes(),
                outcomes.of(OutcomeCounts.Kind.ACKNOWLEDGED),
                outcomes.of(OutcomeCounts.Kind.UNKNOWN),
                outcomes.of(OutcomeCounts.Kind.REFUSED),
                outcomes.of(OutcomeCounts.Kind.READ) + outcomes.of(OutcomeCounts.Kind.READ_LOCALLY));
    }

    private SimulationFailure failureOf(Plan plan, Throwable found) {
        Kind kind = Kind.LIBRARY;
        String invariant = "A1";
        String message = "the simulation itself failed: " + found;
        OptionalLong index = OptionalLong.empty();
        Optional<String> command = Optional.empty();
        Optional<Throwable> cause = Optional.of(found);
        if (found instanceof UserFault fault) {
            kind = fault.kind();
            invariant = fault.invariant();
            message = fault.detail();
            index = fault.index();
            command = fault.command();
            cause = Optional.ofNullable(fault.getCause());
        } else if (found instanceof Violation violation) {
            invariant = violation.invariant();
            message = String.valueOf(violation.getMessage());
        }
        return new SimulationFailure(
                plan.seed(),
                kind,
                invariant,
                message,
                index,
                command,
                plan.toString(),
                simulation.reproducingExpression(plan.seed()),
                cause);
    }
}
