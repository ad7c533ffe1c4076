package io.balsa.raft.testkit.shrink;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.plan.ClientStep;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.workload.Workload;
import io.balsa.raft.testkit.world.RunResult;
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
 * Minimizes a failing run. The shrinker removes scheduled faults, client steps and message fates (delays, losses and
 * duplicates). It also makes the network more reliable, shortens the chaos phase and simplifies the options. It keeps a
 * change only if the run still violates the same invariant. The result is deterministic unless the time limit is
 * reached.
 */
public final class Shrinker {

    /**
     * The result of shrinking.
     *
     * @param scenario the smallest scenario found
     * @param result the result of running that scenario
     * @param runs the number of runs tried
     * @param complete whether the search finished before it reached the limit on runs or time
     */
    public record Shrunk(Scenario scenario, RunResult result, int runs, boolean complete) {}

    private static final int MAX_ROUNDS = 5;
    private static final long CHAOS_STEP_NANOS = 100_000_000L;

    private static final List<String> OPTIONS_TO_RESET = List.of(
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
        RunResult result = new LibraryRun(plan, recorder, workload, Optional.empty()).run();
        String invariant = result.violation().map(found -> found.invariant()).orElse("");
        return new Recorded(recorder.scenario(plan, invariant, result.simulatedNanos()), result);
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

    private boolean isLimitReached() {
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
            reportProgress("original run");
            for (int round = 1, before = -1;
                    round <= MAX_ROUNDS && best.size() != before && !isLimitReached();
                    round++) {
                before = best.size();
                reduceNetworkFaults();
                minimize("scheduled faults", best.scheduledFaults(), scheduledFaults -> best.with(scheduledFaults));
                minimize("admin requests", best.adminActions(), adminActions -> best.withAdminActions(adminActions));
                minimize("client steps", List.copyOf(best.steps().keySet()), this::withSteps);
                minimize("message faults", faultyMessages(), keys -> withFates(ordinaryMessages(), keys));
                minimize("message delays", ordinaryMessages(), keys -> withFates(faultyMessages(), keys));
                shortenChaos();
                simplifyOptions();
            }
            return new Shrunk(best, result, runs, !isLimitReached());
        }

        private <T> void minimize(String what, List<T> all, Function<List<T>, Scenario> keepOnly) {
            DeltaDebugging.minimize(all, kept -> attempt(keepOnly.apply(kept)));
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

        /**
         * Runs a candidate, and returns whether it violates the same invariant. If so, it becomes the best scenario,
         * less the decisions that its run did not use.
         */
        private boolean attempt(Scenario candidate) {
            if (isLimitReached()) {
                return false;
            }
            runs++;
            RecordedDecisions recorder = new RecordedDecisions(candidate.decisions());
            RunResult candidateResult = new LibraryRun(
                            candidate.plan(), recorder, workloads.apply(candidate.plan()), Optional.empty())
                    .run();
            boolean same = candidateResult
                    .violation()
                    .map(found -> found.invariant().equals(best.invariant()))
                    .orElse(false);
            if (same) {
                best = withoutUnused(candidate, recorder, candidateResult.simulatedNanos());
                result = candidateResult;
            }
            return same;
        }

        private static Scenario withoutUnused(Scenario scenario, RecordedDecisions recorder, long endNanos) {
            SortedMap<StepKey, ClientStep> steps = new TreeMap<>(scenario.steps());
            steps.keySet().removeIf(key -> !recorder.wasRequested(key));
            SortedMap<MessageKey, Fate> fates = new TreeMap<>(scenario.fates());
            fates.keySet().removeIf(key -> !recorder.wasRequested(key));
            return recorder.scenario(scenario.plan(), scenario.invariant(), endNanos)
                    .withSteps(steps)
                    .withFates(fates);
        }

        /** Finds the mildest network profile and the fewest explicit message fates that still fail. */
        private void reduceNetworkFaults() {
            if (best.fates().isEmpty()) {
                return;
            }
            Plan reliable =
                    Options.of(best.plan()).with(NetworkProfile.RELIABLE).plan();
            NetworkProfile delayProfile = new NetworkProfile(
                    networkProfile.minDelayNanos(),
                    networkProfile.maxDelayNanos(),
                    networkProfile.inOrder(),
                    /* loss= */ 0,
                    /* duplication= */ 0,
                    /* lateness= */ 0,
                    /* staleness= */ 0);
            Plan delaysOnly = Options.of(best.plan()).with(delayProfile).plan();
            boolean reduced = attempt(best.with(reliable).withFates(new TreeMap<>()))
                    || attempt(best.with(delaysOnly).withFates(new TreeMap<>()))
                    || attempt(withFates(faultyMessages(), List.of()).with(reliable))
                    || attempt(withFates(faultyMessages(), List.of()).with(delaysOnly))
                    || attempt(best.with(delaysOnly));
            reportProgress(reduced ? "fewer network faults" : "network faults kept");
        }

        private List<MessageKey> faultyMessages() {
            return messagesWhere(this::isFaulty);
        }

        private List<MessageKey> ordinaryMessages() {
            return messagesWhere(fate -> !isFaulty(fate));
        }

        private List<MessageKey> messagesWhere(Predicate<Fate> which) {
            return best.fates().keySet().stream()
                    .filter(key -> which.test(best.fates().get(key)))
                    .toList();
        }

        private boolean isFaulty(Fate fate) {
            return fate.lost() || fate.isDuplicated() || fate.delayNanos() > networkProfile.maxDelayNanos();
        }

        private Scenario withSteps(List<StepKey> keys) {
            SortedMap<StepKey, ClientStep> kept = new TreeMap<>(best.steps());
            kept.keySet().retainAll(new TreeSet<>(keys));
            return best.withSteps(kept);
        }

        private Scenario withFates(List<MessageKey> keys, List<MessageKey> more) {
            SortedMap<MessageKey, Fate> kept = new TreeMap<>(best.fates());
            TreeSet<MessageKey> all = new TreeSet<>(keys);
            all.addAll(more);
            kept.keySet().retainAll(all);
            return best.withFates(kept);
        }

        /**
         * Ends the chaos phase just after a failure that occurs within it. For a failure in the liveness phase, bisects to
         * find a shorter chaos phase that still fails.
         */
        private void shortenChaos() {
            long longestPassing = 0;
            long chaos = best.plan().timing().chaosNanos();
            if (result.simulatedNanos() < chaos) {
                attempt(withChaos(result.simulatedNanos() + CHAOS_STEP_NANOS));
                return;
            }
            while (chaos - longestPassing > CHAOS_STEP_NANOS && !isLimitReached()) {
                long middle = longestPassing + (chaos - longestPassing) / 2;
                if (attempt(withChaos(middle))) {
                    chaos = middle;
                } else {
                    longestPassing = middle;
                }
            }
            reportProgress("shorter chaos");
        }

        private Scenario withChaos(long nanos) {
            return best.with(
                    Options.of(best.plan()).with("chaos", Seconds.text(nanos)).plan());
        }

        private void simplifyOptions() {
            Options faultFree = Options.faultFree(best.plan().seed());
            Options defaults = Options.of(best.plan()).with(Options.defaultConfig());
            attempt(best.with(defaults.plan()));
            Set<Fault> usedFaults = EnumSet.noneOf(Fault.class);
            best.scheduledFaults().forEach(scheduled -> usedFaults.add(scheduled.fault()));
            if (!usedFaults.equals(best.plan().faults())) {
                attempt(best.with(best.plan().with(usedFaults)));
            }
            for (String key : OPTIONS_TO_RESET) {
                Options options = Options.of(best.plan());
                if (!options.get(key).equals(faultFree.get(key))) {
                    attempt(best.with(options.with(key, faultFree.get(key)).plan()));
                }
            }
            reportProgress("simpler options");
        }
    }
}
