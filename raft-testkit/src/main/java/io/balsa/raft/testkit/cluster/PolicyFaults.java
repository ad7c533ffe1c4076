package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.ScheduledFault;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The faults that only self-managed runs have, and the rule for which of their disks may be lost. Unlike in other runs, these faults may
 * cost the cluster its quorum.
 */
final class PolicyFaults {

    private static final long MILLISECOND = 1_000_000;
    private static final List<Fault> AIMED_FAULTS = List.of(
            Fault.CRASH,
            Fault.PAUSE,
            Fault.SPLIT,
            Fault.ISOLATION,
            Fault.ONE_WAY_SPLIT,
            Fault.DEAFNESS,
            Fault.MUTENESS);

    private final SelfManagement cluster;
    private final Nemesis nemesis;
    private final ServerSupervisor supervisor;
    private final Draws draws;
    private final long timeoutNanos;
    private boolean storeIdsKnown;

    PolicyFaults(ClusterRun run, SelfManagement cluster) {
        this.cluster = cluster;
        nemesis = run.nemesis();
        supervisor = nemesis.supervisor();
        draws = cluster.draws("faults");
        timeoutNanos = cluster.profile.timeoutNanos();
    }

    /** Starts the servers in random order, except the last, which an operator may add although it never runs. */
    void startServers() {
        supervisor.integrity().onLost(cluster.servers.getLast().simulated);
        // In some runs, an initial member starts only when the others have stopped listening for nodes with data.
        long lateNanos = draws.chance(0.1) ? cluster.profile.extraListeningNanos() + 12 * timeoutNanos : 0;
        for (ManagedServer server : cluster.servers) {
            long latest = server.isInitial() || draws.chance(0.6)
                    ? draws.nextInt(8) * timeoutNanos
                    : cluster.plan.timing().chaosNanos();
            nemesis.later(
                    draws.between(0, latest) + (server.id.value() == 1 ? lateNanos : 0),
                    () -> supervisor.start(server.simulated));
        }
        cluster.rules.afterBootstrap = leader -> aimAt(leader, PolicyCounter.FAULT_IN_BOOTSTRAP);
        cluster.rules.afterJointChange = leader -> aimAt(leader, PolicyCounter.FAULT_IN_JOINT_CHANGE);
    }

    void inject(ScheduledFault scheduled, ManagedServer victim) {
        switch (scheduled.fault()) {
            case ABSENCES -> isolateRepeatedly(victim, 3 + draws.nextInt(5));
            case BLACKOUT ->
                cluster.servers.forEach(
                        server -> nemesis.crash(server.simulated, draws.between(0, 2 * timeoutNanos), draws));
            case LOSS -> once(() -> canSpare(victim), () -> lose(victim));
            case WIPE -> wipe(victim, draws.nextInt(2) * scheduled.durationNanos());
            case WIPE_AND_ABANDON ->
                once(() -> !wipeableVoters().isEmpty(), () -> wipeAndAbandon(scheduled.durationNanos()));
            case WIPE_MAJORITY ->
                once(
                        () -> cluster.servers(server -> server.simulated.isSyncing())
                                .isEmpty(),
                        this::wipeMajority);
            default -> throw new IllegalStateException("unknown fault " + scheduled);
        }
    }

    /** Runs the action as soon as the condition holds, unless that takes more than five election timeouts. */
    private void once(BooleanSupplier condition, Runnable action) {
        poll(condition, action, cluster.world.nowNanos() + 5 * timeoutNanos);
    }

    private void poll(BooleanSupplier condition, Runnable action, long deadlineNanos) {
        if (condition.getAsBoolean()) {
            action.run();
        } else if (cluster.world.nowNanos() < deadlineNanos) {
            nemesis.later(MILLISECOND, () -> poll(condition, action, deadlineNanos));
        }
    }

    /** Sometimes injects a fault within the next few milliseconds, usually into this leader. */
    private void aimAt(ManagedServer leader, PolicyCounter moment) {
        if (draws.chance(0.5)) {
            nemesis.later(draws.logUniform(10_000, 60 * MILLISECOND), () -> {
                cluster.count(moment);
                Fault fault = AIMED_FAULTS.get(draws.nextInt(draws.nextBoolean() ? 4 : AIMED_FAULTS.size()));
                strike(
                        fault,
                        draws.chance(0.6) ? leader : cluster.anyServer(draws),
                        cluster.profile.outageNanos(draws));
            });
        }
    }

    private void strike(Fault fault, ManagedServer victim, long nanos) {
        nemesis.inject(new ScheduledFault(
                0, cluster.world.nowNanos(), fault, victim.simulated.number(), nanos, draws.nextLong()));
    }

    private void crash(ManagedServer victim) {
        strike(Fault.CRASH, victim, cluster.profile.outageNanos(draws));
    }

    private void isolate(ManagedServer victim, long nanos) {
        strike(
                draws.chance(0.6) ? Fault.ISOLATION : draws.nextBoolean() ? Fault.DEAFNESS : Fault.MUTENESS,
                victim,
                nanos);
    }

    private void isolateRepeatedly(ManagedServer victim, int times) {
        long awayNanos = draws.between(timeoutNanos, cluster.profile.replaceAfterNanos());
        isolate(victim, awayNanos);
        if (times > 1) {
            nemesis.later(
                    awayNanos + draws.between(timeoutNanos / 4, 2 * timeoutNanos),
                    () -> isolateRepeatedly(victim, times - 1));
        }
    }

    private void wipe(ManagedServer victim, long outageNanos) {
        if (canWipe(victim)) {
            cluster.count(PolicyCounter.WIPE);
            wipeAndRestart(victim, outageNanos);
        }
    }

    private void wipeAndRestart(ManagedServer victim, long outageNanos) {
        supervisor.setNextOutage(victim.simulated, outageNanos);
        supervisor.wipe(victim.simulated, /* joins= */ false);
        nemesis.later(outageNanos, () -> supervisor.restart(victim.simulated));
    }

    /** In three of four cases, the voter stays away long enough for the policy to replace it. */
    private void wipeAndAbandon(long shortestOutageNanos) {
        List<ManagedServer> voters = wipeableVoters();
        ManagedServer voter = voters.get(draws.nextInt(voters.size()));
        wipe(voter, 0);
        long outageNanos = shortestOutageNanos + draws.nextInt(4) * cluster.profile.replaceAfterNanos();
        once(() -> isDemoted(voter), () -> strike(Fault.CRASH, voter, outageNanos));
    }

    /** The voters of the leader's membership whose disks the cluster can spare now. */
    private List<ManagedServer> wipeableVoters() {
        return cluster.leader()
                .map(leader -> leader.core().membership().voters())
                .map(ids -> cluster.servers(server -> ids.contains(server.id) && canWipe(server)))
                .orElse(List.of());
    }

    private boolean canWipe(ManagedServer victim) {
        return !victim.simulated.isSyncing() && canSpare(victim);
    }

    /** Whether the leader has made this voter a learner because of its lost disk. */
    private boolean isDemoted(ManagedServer server) {
        return cluster.leader()
                .map(leader -> leader.core().membership())
                .filter(membership -> membership.isLearner(server.id) && PolicyRules.hasSeat(membership, server.id))
                .isPresent();
    }

    private void lose(ManagedServer victim) {
        cluster.world.log(victim, () -> "is lost for good");
        supervisor.integrity().onLost(victim.simulated);
        crash(victim);
        cluster.count(PolicyCounter.PERMANENT_LOSS);
    }

    /** Whether the other servers keep a quorum, and include an initial member with data. */
    private boolean canSpare(ManagedServer victim) {
        return !supervisor.integrity().isLost(victim.simulated)
                && areStoreIdsKnown()
                && initialMembersWithData().stream().anyMatch(other -> !other.equals(victim))
                && cluster.canElect(cluster.servers(other -> !other.equals(victim)));
    }

    private List<ManagedServer> initialMembersWithData() {
        return cluster.servers(server -> server.isInitial() && server.hasData() && cluster.isIntact(server));
    }

    /** Whether data may be destroyed yet. The rules N1 to N7 know who has a seat only from the store ids of a committed membership. */
    boolean areStoreIdsKnown() {
        storeIdsKnown = storeIdsKnown
                || cluster.servers(ManagedServer::isInitial).stream().allMatch(ManagedServer::hasCommittedStoreIds);
        return storeIdsKnown;
    }

    /**
     * Wipes all initial members but one, or but two out of five. The survivor may be down or partitioned when the wiped servers return,
     * or may crash while they catch up.
     */
    private void wipeMajority() {
        List<ManagedServer> holders = initialMembersWithData();
        if (!areStoreIdsKnown() || holders.isEmpty()) {
            return;
        }
        ManagedServer any = holders.get(draws.nextInt(holders.size()));
        ManagedServer survivor =
                draws.nextBoolean() ? cluster.leader().filter(holders::contains).orElse(any) : any;
        ManagedServer spared =
                cluster.plan.initialMembership().voters().size() > 3 ? cluster.anyServer(draws) : survivor;
        List<ManagedServer> wiped =
                cluster.servers(each -> each.isInitial() && !each.equals(survivor) && !each.equals(spared));
        wiped.forEach(server -> wipeAndRestart(server, draws.nextInt(2) * draws.between(0, 2 * timeoutNanos)));
        cluster.count(PolicyCounter.MAJORITY_WIPED);
        switch (draws.nextInt(4)) {
            case 0 -> crash(survivor);
            case 1 -> isolate(survivor, cluster.profile.outageNanos(draws) + 4 * timeoutNanos);
            case 2 ->
                once(
                        () -> wiped.stream()
                                .anyMatch(
                                        server -> server.isUp() && server.last().index() > 0),
                        () -> crash(survivor));
            default -> cluster.world.log(survivor, () -> "keeps running");
        }
    }
}
