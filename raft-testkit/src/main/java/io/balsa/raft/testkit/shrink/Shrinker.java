package io.balsa.raft.testkit.shrink;

import io.balsa.raft.testkit.cluster.ClusterRun;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.ClientStep;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.ScheduledFault;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.workload.Workload;
import io.balsa.raft.testkit.world.RunResult;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Minimizes a failing run. It reduces network faults, removes scheduled faults, client steps and message fates,
 * shortens the chaos phase and simplifies the options, as long as the same invariant is violated. The result is
 * deterministic unless the time limit is reached.
 */
public final class Shrinker {

    /**
     * The result of shrinking.
     *
     * @param scenario the smallest scenario found
     * @param result the result of its run
     * @param runs the number of runs tried
     * @param complete whether it is minimal; false if a limit was reached first
     */
    public record Shrunk(Scenario scenario, RunResult result, int runs, boolean complete) {}

    private static final int MAX_ROUNDS = 5;
    private static final long LEAST_CHAOS_NANOS = 100_000_000L;

    private static final List<String> SIMPLER = List.of(
            "preVote",
            "checkQuorum",
            "quietTail",
            "stability",
            "clocks.driftPpm",
            "segmentBytes",
            "padding",
            "spares",
            "traits");

    private final Function<Plan, Workload> workloads;
    private final int maxRuns;
    private final BooleanSupplier outOfTime;
    private final Consumer<String> progress;
    private int runs;

    /**
     * Creates a shrinker that stops at a limit on runs or time.
     *
     * @param workloads creates a new workload for each run
     * @param progress receives progress messages
     */
    public Shrinker(
            Function<Plan, Workload> workloads, int maxRuns, BooleanSupplier outOfTime, Consumer<String> progress) {
        this.workloads = workloads;
        this.maxRuns = maxRuns;
        this.outOfTime = outOfTime;
        this.progress = progress;
    }

    /** Runs a plan and records its decisions. */
    public static Recorded record(Plan plan, Workload workload) {
        RecordedDecisions recorder = new RecordedDecisions(new SeededDecisions(plan));
        RunResult result = new ClusterRun(plan, recorder, workload, Optional.empty()).run();
        String expects = result.violation().map(found -> found.invariant()).orElse("");
        return new Recorded(recorder.scenario(plan, expects, result.simulatedNanos()), result);
    }

    /** A recorded run. */
    public record Recorded(Scenario scenario, RunResult result) {}

    /**
     * Minimizes the run of this plan.
     *
     * @return empty if the run violates nothing
     */
    public Optional<Shrunk> shrink(Plan plan) {
        Recorded recorded = record(plan, workloads.apply(plan));
        runs = 1;
        if (recorded.result.violation().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Search(recorded).run());
    }

    private boolean isSpent() {
        return runs >= maxRuns || outOfTime.getAsBoolean();
    }

    /** The smallest scenario so far, and the strategies for reducing it. */
    private final class Search {

        private final NetworkProfile networkProfile; // of the failing run
        private Scenario best;
        private RunResult result;

        Search(Recorded failing) {
            best = failing.scenario;
            result = failing.result;
            networkProfile = best.plan().networkProfile();
        }

        Shrunk run() {
            reportProgress("fails");
            for (int round = 1, before = -1; round <= MAX_ROUNDS && best.size() != before && !isSpent(); round++) {
                before = best.size();
                reduceNetworkFaults();
                pass("strikes", best.scheduledFaults(), scheduledFaults -> best.with(scheduledFaults));
                pass("errands", best.adminActions(), adminActions -> best.withAdminActions(adminActions));
                pass("client steps", List.copyOf(best.steps().keySet()), this::withSteps);
                pass("message faults", faulty(), names -> withFates(ordinary(), names));
                pass("message delays", ordinary(), names -> withFates(faulty(), names));
                shorten();
                simplify();
            }
            return new Shrunk(best, result, runs, !isSpent());
        }

        private <T> void pass(String what, List<T> all, Function<List<T>, Scenario> without) {
            DeltaDebugging.minimize(all, kept -> attempt(without.apply(kept)));
            if (!all.isEmpty()) {
                reportProgress(what);
            }
        }

        private void reportProgress(String what) {
            progress.accept(what + ": " + best.scheduledFaults().size() + " faults, "
                    + best.adminActions().size() + " admin requests, "
                    + best.steps().size() + " client steps, "
                    + best.fates().size()
                    + " message fates, fails after " + Seconds.text(result.simulatedNanos()) + " s; " + runs
                    + " runs");
        }

        /** Keeps a candidate that violates the same invariant, without the decisions that its run did not use. */
        private boolean attempt(Scenario candidate) {
            if (isSpent()) {
                return false;
            }
            runs++;
            RecordedDecisions recorder = new RecordedDecisions(candidate.decisions());
            RunResult its = new ClusterRun(
                            candidate.plan(), recorder, workloads.apply(candidate.plan()), Optional.empty())
                    .run();
            boolean same = its.violation()
                    .map(found -> found.invariant().equals(best.expects()))
                    .orElse(false);
            if (same) {
                best = withoutUnasked(candidate, recorder, its.simulatedNanos());
                result = its;
            }
            return same;
        }

        private static Scenario withoutUnasked(Scenario scenario, RecordedDecisions recorder, long endNanos) {
            SortedMap<StepKey, ClientStep> steps = new TreeMap<>(scenario.steps());
            steps.keySet().removeIf(name -> !recorder.hasDecided(name));
            SortedMap<MessageKey, Fate> fates = new TreeMap<>(scenario.fates());
            fates.keySet().removeIf(name -> !recorder.hasDecided(name));
            List<ScheduledFault> scheduledFaults = new ArrayList<>(scenario.scheduledFaults());
            scheduledFaults.removeIf(scheduled -> scheduled.atNanos() > endNanos);
            List<AdminAction> adminActions = new ArrayList<>(scenario.adminActions());
            adminActions.removeIf(adminAction -> adminAction.atNanos() > endNanos);
            return scenario.with(scheduledFaults)
                    .withAdminActions(adminActions)
                    .withSteps(steps)
                    .withFates(fates);
        }

        /** Finds the mildest network profile and the fewest explicit message fates that still fail. */
        private void reduceNetworkFaults() {
            if (best.fates().isEmpty()) {
                return;
            }
            Plan fair = Options.of(best.plan()).with(NetworkProfile.RELIABLE).plan();
            NetworkProfile even = new NetworkProfile(
                    networkProfile.minDelayNanos(),
                    networkProfile.maxDelayNanos(),
                    networkProfile.inOrder(),
                    0,
                    0,
                    0,
                    0);
            Plan reduceNetworkFaults = Options.of(best.plan()).with(even).plan();
            boolean done = attempt(best.with(fair).withFates(new TreeMap<>()))
                    || attempt(best.with(reduceNetworkFaults).withFates(new TreeMap<>()))
                    || attempt(withFates(faulty(), List.of()).with(fair))
                    || attempt(withFates(faulty(), List.of()).with(reduceNetworkFaults))
                    || attempt(best.with(reduceNetworkFaults));
            reportProgress(done ? "fewer network faults" : "network faults kept");
        }

        private List<MessageKey> faulty() {
            return named(this::isFaulty);
        }

        private List<MessageKey> ordinary() {
            return named(fate -> !isFaulty(fate));
        }

        private List<MessageKey> named(Predicate<Fate> which) {
            List<MessageKey> names = new ArrayList<>();
            best.fates().forEach((name, fate) -> {
                if (which.test(fate)) {
                    names.add(name);
                }
            });
            return names;
        }

        private boolean isFaulty(Fate fate) {
            return fate.lost() || fate.isDuplicated() || fate.delayNanos() > networkProfile.maxDelayNanos();
        }

        private Scenario withSteps(List<StepKey> names) {
            SortedMap<StepKey, ClientStep> kept = new TreeMap<>(best.steps());
            kept.keySet().retainAll(new TreeSet<>(names));
            return best.withSteps(kept);
        }

        private Scenario withFates(List<MessageKey> names, List<MessageKey> more) {
            SortedMap<MessageKey, Fate> kept = new TreeMap<>(best.fates());
            TreeSet<MessageKey> all = new TreeSet<>(names);
            all.addAll(more);
            kept.keySet().retainAll(all);
            return best.withFates(kept);
        }

        /**
         * Shortens the chaos phase if the failure comes in the liveness phase. An earlier failure already ends the run.
         */
        private void shorten() {
            long shortest = 0;
            long chaos = best.plan().timing().chaosNanos();
            if (result.simulatedNanos() < chaos) {
                attempt(withChaos(result.simulatedNanos() + LEAST_CHAOS_NANOS));
                return;
            }
            while (chaos - shortest > LEAST_CHAOS_NANOS && !isSpent()) {
                long middle = shortest + (chaos - shortest) / 2;
                if (attempt(withChaos(middle))) {
                    chaos = middle;
                } else {
                    shortest = middle;
                }
            }
            reportProgress("shorter chaos");
        }

        private Scenario withChaos(long nanos) {
            return best.with(
                    Options.of(best.plan()).with("chaos", Seconds.text(nanos)).plan());
        }

        private void simplify() {
            Options quiet = Options.quiet(best.plan().seed());
            Options defaults = Options.of(best.plan()).with(Options.usual());
            attempt(best.with(defaults.plan()));
            Set<Fault> left = EnumSet.noneOf(Fault.class);
            best.scheduledFaults().forEach(scheduled -> left.add(scheduled.fault()));
            if (!left.equals(best.plan().faults())) {
                attempt(best.with(best.plan().with(left)));
            }
            for (String key : SIMPLER) {
                Options options = Options.of(best.plan());
                if (!options.get(key).equals(quiet.get(key))) {
                    attempt(best.with(options.with(key, quiet.get(key)).plan()));
                }
            }
            reportProgress("simpler options");
        }
    }
}
