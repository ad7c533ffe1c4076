package io.balsa.raft.testkit.plan;

import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Derives all decisions from a plan's seed. */
public final class SeededDecisions implements Decisions {

    private static final long SECOND = 1_000_000_000L;
    private static final long FATE_STREAM = 1;
    private static final long STEP_STREAM = 2;

    private final Plan plan;
    private final Optional<PolicyProfile> policy;

    public SeededDecisions(Plan plan) {
        this.plan = plan;
        policy = plan.has(Trait.SELF_MANAGED) ? Optional.of(PolicyProfile.of(plan)) : Optional.empty();
    }

    @Override
    public List<ScheduledFault> scheduledFaults() {
        List<ScheduledFault> scheduledFaults = new ArrayList<>();
        List<Fault> faults = new ArrayList<>(plan.faults());
        faults.remove(Fault.FALSE_DEATH);
        faults.remove(Fault.WIPE_MAJORITY);
        if (faults.contains(Fault.POWER_CUT)) {
            // weighted up, because few power cuts find unsynced data
            faults.addAll(List.of(Fault.POWER_CUT, Fault.POWER_CUT));
        }
        Draws draws = Draws.stream(plan.seed(), "nemesis");
        long meanGap = plan.timing().faultIntervalNanos();
        long at = startNanos() + draws.between(0, 2 * meanGap);
        while (at < plan.timing().chaosNanos() && !faults.isEmpty()) {
            Fault fault = faults.get(draws.nextInt(faults.size()));
            int victim = draws.chance(0.4) ? ScheduledFault.LEADER : 1 + draws.nextInt(plan.size());
            scheduledFaults.add(new ScheduledFault(
                    scheduledFaults.size() + 1, at, fault, victim, duration(fault, draws), draws.nextLong()));
            at += draws.between(meanGap / 10, 2 * meanGap);
        }
        if (plan.faults().contains(Fault.FALSE_DEATH)) {
            addFalseDeaths(scheduledFaults);
        }
        if (plan.faults().contains(Fault.WIPE) && policy.isEmpty()) {
            addEarlyWipe(scheduledFaults);
        }
        if (plan.faults().contains(Fault.WIPE_MAJORITY)) {
            long lateNanos = plan.timing().chaosNanos() - draws.between(2 * SECOND, 12 * SECOND);
            scheduledFaults.add(new ScheduledFault(
                    scheduledFaults.size() + 1,
                    lateNanos,
                    Fault.WIPE_MAJORITY,
                    1,
                    duration(Fault.WIPE_MAJORITY, draws),
                    draws.nextLong()));
        }
        scheduledFaults.sort(Comparator.comparingLong(ScheduledFault::atNanos));
        return scheduledFaults;
    }

    /** Self-managed nodes first listen for a while. Faults during that time would only postpone the bootstrap. */
    private long startNanos() {
        return policy.map(PolicyProfile::extraListeningNanos).orElse(0L);
    }

    /**
     * Adds false reports that a peer's process has exited. Such a report should be harmless, so a run gets many of
     * them. They are drawn from their own random stream.
     */
    private void addFalseDeaths(List<ScheduledFault> scheduledFaults) {
        Draws draws = Draws.stream(plan.seed(), "false deaths at work");
        long maxGap = draws.logUniform(SECOND / 10, 2 * SECOND);
        for (long at = draws.between(0, maxGap);
                at < plan.timing().chaosNanos();
                at += draws.between(maxGap / 10, maxGap)) {
            int notified = 1 + draws.nextInt(plan.size());
            scheduledFaults.add(new ScheduledFault(
                    scheduledFaults.size() + 1, at, Fault.FALSE_DEATH, notified, 0, draws.nextLong()));
        }
    }

    /** Aims a wipe at the first election, which is too short for the other faults to hit often. */
    private void addEarlyWipe(List<ScheduledFault> scheduledFaults) {
        Draws draws = Draws.stream(plan.seed(), "early wipe");
        long at = draws.logUniform(SECOND / 50, 2 * SECOND);
        int victim = 1 + draws.nextInt(plan.size());
        long outageNanos = draws.logUniform(SECOND / 1000, SECOND);
        scheduledFaults.add(
                new ScheduledFault(scheduledFaults.size() + 1, at, Fault.WIPE, victim, outageNanos, draws.nextLong()));
    }

    private long duration(Fault fault, Draws draws) {
        if (policy.isPresent() && draws.chance(0.8)) {
            return policy.get().outageNanos(draws);
        }
        return switch (fault) {
            case STALL -> draws.logUniform(SECOND / 20, 30 * SECOND);
            case PAUSE -> draws.logUniform(SECOND / 100, 10 * SECOND);
            case OVERSLEEP -> draws.between(3 * SECOND, 10 * SECOND);
            case HUNT -> draws.logUniform(2 * SECOND, 12 * SECOND);
            case DISK_FULL -> draws.logUniform(2 * SECOND, 10 * SECOND); // at least until the current segment is full
            case CLOG -> draws.logUniform(SECOND / 10, 8 * SECOND);
            default ->
                fault.isPartition()
                        ? draws.logUniform(SECOND / 10, 10 * SECOND)
                        : draws.logUniform(SECOND / 100, 5 * SECOND);
        };
    }

    @Override
    public List<AdminAction> adminActions() {
        List<AdminAction> adminActions = new ArrayList<>();
        List<ActionKind> kinds = new ArrayList<>(plan.operatorProfile().actionKinds());
        Draws draws = Draws.stream(plan.seed(), "operator");
        long meanGap = plan.operatorProfile().actionIntervalNanos();
        // The delay is short, so that a fault that follows an action hits while only some servers have the change.
        long maxFaultDelay = 3 * plan.networkProfile().maxDelayNanos() + SECOND / 100;
        long at = startNanos() + draws.between(SECOND, 2 * SECOND + meanGap);
        while (at < plan.timing().chaosNanos() && !kinds.isEmpty()) {
            ActionKind kind = kinds.get(draws.nextInt(kinds.size()));
            int target = draws.chance(0.85) ? AdminAction.LEADER : 1 + draws.nextInt(plan.size());
            adminActions.add(new AdminAction(
                    adminActions.size() + 1, at, kind, target, trigger(kind, draws), maxFaultDelay, draws.nextLong()));
            at += draws.between(meanGap / 10, 2 * meanGap);
        }
        if (kinds.contains(ActionKind.ADD_ABSENT_VOTER)) {
            // An election ends most of these changes early, so add one that waits after the faults.
            long lastNanos = plan.timing().chaosNanos() - 1;
            adminActions.add(new AdminAction(
                    adminActions.size() + 1,
                    lastNanos,
                    ActionKind.ADD_ABSENT_VOTER,
                    AdminAction.LEADER,
                    Trigger.ANY,
                    maxFaultDelay,
                    draws.nextLong()));
        }
        return adminActions;
    }

    private Trigger trigger(ActionKind kind, Draws draws) {
        List<Trigger> all = List.of(Trigger.values());
        boolean mayBeJoint = kind == ActionKind.SEVERAL || kind == ActionKind.REPLACE;
        Trigger drawn = draws.chance(mayBeJoint ? 0.25 : 0.5) ? Trigger.ANY : all.get(draws.nextInt(all.size()));
        if (mayBeJoint && drawn.waitsForEvent() && drawn != Trigger.NEW_LEADER) {
            drawn = drawn == Trigger.INSTALLING
                    ? Trigger.THEN_CUT_OFF
                    : Trigger.THEN_CRASH; // the fault may then hit the joint phase
        }
        return plan.hasMildFaults() && !drawn.waitsForEvent() ? Trigger.ANY : drawn;
    }

    @Override
    public Fate fate(int link, int kind, long number) {
        return plan.networkProfile().fate(Draws.of(plan.seed(), FATE_STREAM, ((long) link << 8) + kind, number));
    }

    @Override
    public ClientStep step(int client, long number) {
        Draws draws = Draws.of(plan.seed(), STEP_STREAM, client, number);
        long pause = draws.between(1, 2 * plan.timing().clientPauseNanos());
        if (policy.isPresent() && number >= FIRST_LIVENESS_STEP) {
            pause /= 3; // the clients of a self-managed run are otherwise too slow for the bounds of the liveness phase
        }
        int serverCount = draws.chance(0.8)
                ? plan.initialMembership().members().size()
                : plan.size(); // few requests go to non-members
        return new ClientStep(pause, 1 + draws.nextInt(serverCount), draws.nextLong());
    }
}
