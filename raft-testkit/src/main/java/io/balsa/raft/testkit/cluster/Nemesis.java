package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.CoverageWatch;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.ScheduledFault;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.CrashModes;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Injects the scheduled faults of a run, and skips those that the cluster could not be expected to survive. */
final class Nemesis {

    private static final long SECOND = 1_000_000_000L;
    private static final long POLL_NANOS = 1_000_000;

    private final World world;
    private final SimulatedNetwork network;
    private final Plan plan;
    private final List<SimulatedServer> servers;
    private final CoverageWatch counters;
    private final ServerSupervisor supervisor;
    private final Partitions partitions;
    private final LateSnapshots lateSnapshots;
    private final SnapshotsOfAcknowledgedEntries snapshotsOfAcknowledgedEntries;
    private final RepeatedMessages repeatedMessages;
    private final Draws draws;
    private final Draws leasePauses;
    private final Draws fullDisks;
    private Optional<FigureEight> figureEight = Optional.empty();
    private long attackLeadersUntilNanos;
    private long isolateAfterCommitUntilNanos;
    private Optional<SelfManagement> selfManagement = Optional.empty();
    private int scheduledFaults;
    private boolean ended;
    private BiConsumer<SimulatedServer, Draws> flood = (_, _) -> {};

    Nemesis(
            World world,
            SimulatedNetwork network,
            Plan plan,
            List<SimulatedServer> servers,
            ServerSupervisor supervisor) {
        this.world = world;
        this.network = network;
        this.plan = plan;
        this.servers = servers;
        this.supervisor = supervisor;
        counters = supervisor.counters();
        draws = Draws.stream(plan.seed(), "nemesis at work");
        partitions = new Partitions(world, network, servers);
        lateSnapshots = new LateSnapshots(world, network, Draws.stream(plan.seed(), "late snapshots"));
        repeatedMessages = new RepeatedMessages(world, network);
        fullDisks = Draws.stream(plan.seed(), "full disks");
        leasePauses = Draws.stream(plan.seed(), "lease pauses");
        snapshotsOfAcknowledgedEntries =
                new SnapshotsOfAcknowledgedEntries(world, network, this, Draws.stream(plan.seed(), "inside tail"));
    }

    ServerSupervisor supervisor() {
        return supervisor;
    }

    RepeatedMessages repeatedMessages() {
        return repeatedMessages;
    }

    /** The number of scheduled faults that hit a server. */
    int scheduledFaults() {
        return scheduledFaults;
    }

    void start(List<ScheduledFault> planned) {
        for (ScheduledFault scheduled : planned) {
            later(scheduled.atNanos() - world.nowNanos(), () -> inject(scheduled));
        }
    }

    /** Ends the faults of the network and of all running servers. */
    void end() {
        ended = true;
        figureEight.ifPresent(FigureEight::end);
        figureEight = Optional.empty();
        network.endFaults();
        supervisor.endFaults();
    }

    void connect(SelfManagement runSelfManagement) {
        selfManagement = Optional.of(runSelfManagement);
    }

    /** Runs the action after the delay, unless the faults have ended by then. */
    void later(long nanos, Runnable action) {
        world.in(nanos, () -> {
            if (!ended) {
                action.run();
            }
        });
    }

    /** Sets the action that floods a partitioned leader with requests. */
    void floodWith(BiConsumer<SimulatedServer, Draws> action) {
        flood = action;
    }

    /** Partitions a server in both directions for the given time. */
    void isolate(SimulatedServer victim, long nanos) {
        if (!ended) {
            partitions.isolate(victim, nanos);
            flood(victim, new Draws(nanos));
        }
    }

    /** Floods a partitioned leader with requests, so that its log grows longer than those of the other servers. */
    private void flood(SimulatedServer victim, Draws faultDraws) {
        if (victim.leads() && faultDraws.chance(0.7)) {
            flood.accept(victim, faultDraws);
        }
    }

    void inject(ScheduledFault scheduled) {
        SimulatedServer victim = victimOf(scheduled);
        if (victim == null
                || (scheduled.fault().isCrash()
                        && !isForPolicyFaults(scheduled)
                        && !canTakeDown(scheduled.fault(), victim))) {
            return;
        }
        scheduledFaults++;
        world.log("nemesis", scheduled::toString);
        Draws faultDraws = new Draws(scheduled.seed());
        if (scheduled.fault().isPartition()) {
            Cut cut = partitions.begin(scheduled, victim, faultDraws);
            requireToStepDown(victim, cut);
            flood(victim, faultDraws);
        } else if (isForPolicyFaults(scheduled)) {
            selfManagement.ifPresent(cluster -> cluster.faults.inject(scheduled, cluster.server(victim.id())));
        } else {
            disturb(scheduled, victim, faultDraws);
        }
    }

    private boolean isForPolicyFaults(ScheduledFault scheduled) {
        return scheduled.fault().needsPolicy() || (scheduled.fault() == Fault.WIPE && selfManagement.isPresent());
    }

    private void disturb(ScheduledFault scheduled, SimulatedServer victim, Draws faultDraws) {
        switch (scheduled.fault()) {
            case HUNT -> { // crashes or partitions each new leader
                attackLeadersUntilNanos = world.nowNanos() + scheduled.durationNanos();
                leader().ifPresent(this::onLeader);
            }
            case FIGURE_8 -> beginFigureEight();
            case OVERSLEEP -> leader().ifPresent(leader -> pauseThroughSeveralTerms(leader, scheduled.durationNanos()));
            case PAUSE -> victim.pause(scheduled.durationNanos());
            case STALL -> stall(victim, scheduled.durationNanos(), faultDraws);
            case CLOG ->
                network.clog(
                        SimulatedNetwork.link(victim.number(), otherServer(victim, faultDraws)),
                        scheduled.durationNanos());
            case FALSE_ALARM ->
                network.reportUnreachable(
                        victim.number(),
                        servers.get(otherServer(victim, faultDraws) - 1).id());
            case FALSE_DEATH -> {
                SimulatedServer other = servers.get(otherServer(victim, faultDraws) - 1);
                network.reportGone(
                        victim.number(),
                        faultDraws.chance(0.8) ? leader().orElse(other).id() : other.id());
            }
            default -> takeDown(scheduled, victim, faultDraws);
        }
    }

    private void stall(SimulatedServer victim, long nanos, Draws faultDraws) {
        victim.stall(nanos);
        if (victim.leads() && faultDraws.nextBoolean()) {
            // The leader is then replaced before its own entries are written.
            partitions.isolate(victim, nanos / 2);
        } else if (!victim.leads() && faultDraws.chance(0.8)) {
            leader().ifPresent(leader -> connectOnlyTo(victim, leader, nanos, faultDraws));
        }
    }

    /**
     * Connects a leader only to a follower whose disk is stalled. On that follower, the next leader's overwrites then
     * queue behind the stalled write.
     */
    private void connectOnlyTo(SimulatedServer follower, SimulatedServer leader, long nanos, Draws faultDraws) {
        partitions.connectOnlyTo(follower, leader, nanos);
        world.in(SECOND / 100, () -> flood(leader, faultDraws)); // once the disk is busy
    }

    /** Partitions and then pauses a leader, while its successors are deposed one after another. */
    private void pauseThroughSeveralTerms(SimulatedServer leader, long nanos) {
        boolean afterCommit = draws.chance(0.7);
        if (!afterCommit) {
            // The stalled server will write the entries of several leaders in one batch.
            servers.get(draws.nextInt(servers.size())).stall(nanos);
        }
        isolate(leader, SECOND / 3);
        world.in(SECOND / 3, () -> {
            if (!ended && leader.isUp()) {
                leader.pause(nanos);
                attackLeadersUntilNanos = world.nowNanos() + nanos;
                isolateAfterCommitUntilNanos = afterCommit ? attackLeadersUntilNanos : 0;
            }
        });
    }

    /**
     * Partitions a new leader once a follower knows that the first entry of the new term is committed. The paused
     * former leader has received only that first entry of the term. It learns from the next leader that the entry is
     * committed.
     */
    private void isolateAfterFirstCommit(SimulatedServer leader, long term, long oldCommitIndex, long untilNanos) {
        boolean leads = !ended && leader.leads() && leader.term() == term;
        boolean followerKnowsCommit =
                servers.stream().anyMatch(other -> !other.equals(leader) && commitIndexOf(other) > oldCommitIndex);
        if (leads && followerKnowsCommit) {
            partitions.isolate(leader, 3 * SECOND);
        } else if (leads && world.nowNanos() < untilNanos) {
            world.in(POLL_NANOS, () -> isolateAfterFirstCommit(leader, term, oldCommitIndex, untilNanos));
        }
    }

    private static long commitIndexOf(SimulatedServer server) {
        return server.node().map(node -> node.status().commitIndex()).orElse(0L);
    }

    /**
     * Checks L7: with CheckQuorum, a leader that receives no messages steps down in time, unless it is a quorum by
     * itself.
     */
    private void requireToStepDown(SimulatedServer leader, Cut cut) {
        boolean receivesNothing = cut.shape() == Fault.DEAFNESS || cut.shape() == Fault.ISOLATION;
        if (receivesNothing && leader.leads() && plan.config().checkQuorum() && needsOthers(leader)) {
            long term = leader.term();
            long faultNanos = world.nowNanos();
            Optional<Membership> membership = leader.membership();
            world.in(2 * plan.electionTimeoutMaxNanos(), () -> {
                boolean leads = leader.leads() && leader.term() == term && !leader.hasPausedSince(faultNanos);
                if (leads && network.isActive(cut) && leader.membership().equals(membership)) {
                    throw new Violation("L7", leader + " receives no messages, and still leads term " + term);
                }
            });
        }
    }

    private static boolean needsOthers(SimulatedServer leader) {
        return leader.membership()
                .map(membership ->
                        membership.isJoint() || membership.voters().size() > 1 || !membership.isVoter(leader.id()))
                .orElse(false);
    }

    private @Nullable SimulatedServer victimOf(ScheduledFault scheduled) {
        if (scheduled.victim() != ScheduledFault.LEADER) {
            return servers.get(scheduled.victim() - 1);
        }
        return leader().orElse(null);
    }

    /** The server that considers itself leader in the highest term, if any. */
    Optional<SimulatedServer> leader() {
        SimulatedServer leader = null;
        long term = 0;
        for (SimulatedServer server : servers) {
            long serverTerm = server.leads() ? server.term() : 0;
            if (serverTerm > term) {
                leader = server;
                term = serverTerm;
            }
        }
        return Optional.ofNullable(leader);
    }

    private void beginFigureEight() {
        if (figureEight.isEmpty() || figureEight.get().isOver()) {
            leader().ifPresent(leader -> figureEight = Optional.of(
                    new FigureEight(world, partitions, counters::hasOldUncommittedEntryOnMajority, leader)));
        }
    }

    /**
     * Watches each message for a moment at which a redelivered snapshot is likely to expose a bug. The plan must allow
     * redelivery.
     */
    void onSent(Message message) {
        repeatedMessages.onSent(message);
        if (!ended
                && (plan.networkProfile().duplication() > 0
                        || plan.networkProfile().staleness() > 0)) {
            lateSnapshots.onSent(message);
        }
        if (!ended && message instanceof AppendEntriesAccepted reply && plan.has(Trait.LATE_SNAPSHOTS)) {
            snapshotsOfAcknowledgedEntries.onAcknowledged(server(reply.from()), server(reply.to()), reply);
        }
    }

    private SimulatedServer server(NodeId id) {
        return servers.get((int) id.value() - 1);
    }

    /** Sometimes pauses a leader between accepting a lease read and running the query. */
    void onLeaseGranted(SimulatedServer leader) {
        if (!ended && plan.faults().contains(Fault.PAUSE) && leasePauses.chance(0.03)) {
            world.log("nemesis", () -> "pauses " + leader + " during a lease read");
            leader.pause(leasePauses.between(SECOND / 2, 3 * SECOND));
        }
    }

    /** Called when a server becomes leader. */
    void onLeader(SimulatedServer leader) {
        if (figureEight.isPresent() && !figureEight.get().isOver()) {
            figureEight.get().onLeader(leader);
            return;
        }
        if (!ended && world.nowNanos() < isolateAfterCommitUntilNanos) {
            long untilNanos = isolateAfterCommitUntilNanos;
            // The delay lets the node's status reflect the new term.
            world.in(
                    POLL_NANOS,
                    () -> isolateAfterFirstCommit(leader, leader.term(), commitIndexOf(leader), untilNanos));
            return;
        }
        if (!ended && world.nowNanos() < attackLeadersUntilNanos) {
            long delayNanos = draws.logUniform(SECOND / 10_000, SECOND / 5);
            if (draws.chance(0.4)) { // the stalled server will write several terms in one batch
                servers.get(draws.nextInt(servers.size())).stall(draws.between(2 * SECOND, 5 * SECOND));
            }
            boolean crashes = draws.nextBoolean();
            long outageNanos = draws.between(SECOND / 2, 3 * SECOND);
            world.in(delayNanos, () -> {
                if (ended || !leader.isUp()) {
                    return;
                }
                supervisor.setNextOutage(leader, outageNanos);
                if (crashes && !leader.hasFailed()) {
                    supervisor.crash(leader, CrashModes.any(draws));
                } else {
                    partitions.isolate(leader, outageNanos);
                }
            });
        }
    }

    /** Draws the number of a server other than this one, unless the cluster has only one. */
    private int otherServer(SimulatedServer excluded, Draws faultDraws) {
        int drawn = 1 + faultDraws.nextInt(servers.size());
        return drawn == excluded.number() ? drawn % servers.size() + 1 : drawn;
    }

    /** Crashes a server in the same way as a scheduled fault. */
    void crash(SimulatedServer victim, long outageNanos, Draws faultDraws) {
        if (!ended && canTakeDown(Fault.CRASH, victim)) {
            supervisor.setNextOutage(victim, outageNanos);
            supervisor.crash(victim, CrashModes.any(faultDraws));
        }
    }

    /**
     * Whether this fault may hit this server now. The cluster must tolerate the loss, and only a wipe may hit a server
     * that is down.
     */
    private boolean canTakeDown(Fault fault, SimulatedServer victim) {
        boolean isWipe = fault == Fault.WIPE;
        boolean blockedOnDisk = victim.isSyncing() && (fault == Fault.RESTART || fault == Fault.BIT_ROT || isWipe);
        DataIntegrity integrity = supervisor.integrity();
        return (isWipe || (victim.isUp() && !victim.hasFailed()))
                && !(plan.hasMildFaults() && integrity.isAtFailureLimit())
                && !blockedOnDisk
                && (fault != Fault.BIT_ROT
                        || (integrity.canLose(victim)
                                && selfManagement
                                        .map(cluster -> cluster.faults.areStoreIdsKnown())
                                        .orElse(true)))
                && (!isWipe || integrity.canBeWiped(victim));
    }

    /** Injects a fault that takes a server down, now or soon. */
    private void takeDown(ScheduledFault scheduled, SimulatedServer victim, Draws faultDraws) {
        supervisor.setNextOutage(victim, scheduled.durationNanos());
        if (!plan.hasMildFaults() && (scheduled.fault() == Fault.SYNC_FAILURE || scheduled.fault() == Fault.IO_ERROR)) {
            victim.diskFaults().failSnapshotReceipt(true); // the server may need a snapshot after its restart
        }
        switch (scheduled.fault()) {
            case CRASH -> supervisor.crash(victim, CrashModes.any(faultDraws));
            case RESTART -> supervisor.close(victim);
            case POWER_CUT -> {
                victim.diskFaults().cutPowerAfterHardState(); // may never trigger, so add a second cut
                switch (faultDraws.nextInt(5)) {
                    case 0 -> victim.diskFaults().cutPowerInHardState();
                    case 1 -> victim.diskFaults().cutPowerInLog();
                    default -> victim.diskFaults().cutPowerAfter(1 + faultDraws.nextInt(12));
                }
            }
            case SYNC_FAILURE -> victim.diskFaults().failSync();
            case IO_ERROR -> victim.diskFaults().failAfter(1 + faultDraws.nextInt(12));
            case DISK_FULL -> {
                fillDisk(victim, faultDraws.nextInt(500), scheduled.durationNanos());
                fillOtherDisks(victim, scheduled.durationNanos());
            }
            case BIT_ROT -> supervisor.flipBit(victim, faultDraws);
            case WIPE -> wipe(victim, faultDraws.nextBoolean());
            default -> throw new IllegalStateException("unknown fault " + scheduled);
        }
    }

    private void wipe(SimulatedServer victim, boolean joins) {
        if (supervisor.integrity().isBootstrapping()) {
            counters.coverage().count(Counter.WIPES_IN_BOOTSTRAP);
        }
        supervisor.wipe(victim, joins);
    }

    private void fillDisk(SimulatedServer victim, int freeBytes, long nanos) {
        victim.limitDiskSpace(freeBytes);
        world.in(nanos, victim::restoreDiskSpace);
    }

    /** Replicas with equal volumes fill together, so any subset of the other disks may be full at the same time. */
    private void fillOtherDisks(SimulatedServer first, long nanos) {
        if (plan.hasMildFaults() || fullDisks.chance(0.6)) {
            return;
        }
        for (SimulatedServer other : servers) {
            if (!other.equals(first) && fullDisks.nextBoolean() && canTakeDown(Fault.DISK_FULL, other)) {
                fillDisk(other, fullDisks.nextInt(500), nanos);
            }
        }
    }
}
