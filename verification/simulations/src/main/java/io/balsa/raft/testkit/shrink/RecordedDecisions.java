package io.balsa.raft.testkit.shrink;

import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.ClientStep;
import io.balsa.raft.testkit.plan.Decisions;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.ScheduledFault;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Wraps another source of decisions, and records the client steps and message fates that a run requests. */
public final class RecordedDecisions implements Decisions {

    private final Decisions decisions;
    private final SortedMap<StepKey, ClientStep> steps = new TreeMap<>();
    private final SortedMap<MessageKey, Fate> fates = new TreeMap<>();

    public RecordedDecisions(Decisions decisions) {
        this.decisions = decisions;
    }

    @Override
    public List<ScheduledFault> scheduledFaults() {
        return decisions.scheduledFaults();
    }

    @Override
    public List<AdminAction> adminActions() {
        return decisions.adminActions();
    }

    @Override
    public Fate fate(int link, int kind, long number) {
        Fate fate = decisions.fate(link, kind, number);
        fates.put(new MessageKey(link, kind, number), fate);
        return fate;
    }

    @Override
    public ClientStep step(int client, long number) {
        ClientStep step = decisions.step(client, number);
        if (number < FIRST_LIVENESS_STEP && step.server() > 0) {
            steps.put(new StepKey(client, number), step);
        }
        return step;
    }

    /** Returns the recorded decisions as a scenario, without the faults and actions scheduled after {@code endNanos}. */
    public Scenario scenario(Plan plan, String invariant, long endNanos) {
        List<ScheduledFault> scheduledFaults = decisions.scheduledFaults().stream()
                .filter(scheduled -> scheduled.atNanos() <= endNanos)
                .toList();
        List<AdminAction> adminActions = decisions.adminActions().stream()
                .filter(adminAction -> adminAction.atNanos() <= endNanos)
                .toList();
        return new Scenario(invariant, plan, scheduledFaults, adminActions, steps, fates);
    }

    /** Whether the run requested this step. */
    boolean wasRequested(StepKey step) {
        return steps.containsKey(step);
    }

    /** Whether the run requested the fate of this message. */
    boolean wasRequested(MessageKey message) {
        return fates.containsKey(message);
    }
}
