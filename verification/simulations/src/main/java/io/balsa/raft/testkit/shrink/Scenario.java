package io.balsa.raft.testkit.shrink;

import io.balsa.raft.testkit.cluster.LibraryRun;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.ClientStep;
import io.balsa.raft.testkit.plan.Decisions;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.ScheduledFault;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.workload.Workload;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.Trace;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A run with its external decisions listed explicitly. The seed still draws the client steps of the liveness phase, and
 * the fate (loss, delay or duplication) of each unlisted message.
 *
 * @param invariant the code of the invariant that the run violates, or that it violated before the bug was fixed; empty
 *     if there is no such invariant
 * @param plan the options
 * @param scheduledFaults the scheduled faults, in time order
 * @param adminActions the admin actions, in time order
 * @param steps the client steps of the chaos phase; unlisted ones are skipped
 * @param fates the message fates that override the plan's network profile
 */
public record Scenario(
        String invariant,
        Plan plan,
        List<ScheduledFault> scheduledFaults,
        List<AdminAction> adminActions,
        SortedMap<StepKey, ClientStep> steps,
        SortedMap<MessageKey, Fate> fates) {

    /** The maps and lists are copied. */
    public Scenario {
        scheduledFaults = List.copyOf(scheduledFaults);
        adminActions = List.copyOf(adminActions);
        steps = Collections.unmodifiableSortedMap(new TreeMap<>(steps));
        fates = Collections.unmodifiableSortedMap(new TreeMap<>(fates));
    }

    /** Returns a copy with this plan. */
    public Scenario with(Plan other) {
        return new Scenario(invariant, other, scheduledFaults, adminActions, steps, fates);
    }

    /** Returns a copy with these scheduled faults. */
    public Scenario with(List<ScheduledFault> others) {
        return new Scenario(invariant, plan, others, adminActions, steps, fates);
    }

    /** Returns a copy with these admin actions. */
    public Scenario withAdminActions(List<AdminAction> others) {
        return new Scenario(invariant, plan, scheduledFaults, others, steps, fates);
    }

    /** Returns a copy with these client steps. */
    public Scenario withSteps(SortedMap<StepKey, ClientStep> others) {
        return new Scenario(invariant, plan, scheduledFaults, adminActions, others, fates);
    }

    /** Returns a copy with these message fates. */
    public Scenario withFates(SortedMap<MessageKey, Fate> others) {
        return new Scenario(invariant, plan, scheduledFaults, adminActions, steps, others);
    }

    /** The number of listed decisions. */
    public int size() {
        return scheduledFaults.size() + adminActions.size() + steps.size() + fates.size();
    }

    public Decisions decisions() {
        return new Scripted();
    }

    /** Runs the scenario. */
    public RunResult run(Function<Plan, Workload> workloads, Optional<Trace> trace) {
        return new LibraryRun(plan, decisions(), workloads.apply(plan), trace).run();
    }

    private final class Scripted implements Decisions {

        private final Decisions seeded = new SeededDecisions(plan);

        @Override
        public List<ScheduledFault> scheduledFaults() {
            return scheduledFaults;
        }

        @Override
        public List<AdminAction> adminActions() {
            return adminActions;
        }

        @Override
        public Fate fate(int link, int kind, long number) {
            Fate fate = fates.get(new MessageKey(link, kind, number));
            return fate != null ? fate : seeded.fate(link, kind, number);
        }

        /** A skipped step has the server -1. It keeps its pause, so that the times of later steps do not shift much. */
        @Override
        public ClientStep step(int client, long number) {
            ClientStep drawn = seeded.step(client, number);
            if (number >= Decisions.FIRST_LIVENESS_STEP) {
                return drawn;
            }
            return steps.getOrDefault(new StepKey(client, number), new ClientStep(drawn.pauseNanos(), -1, 0));
        }
    }
}
