package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trigger;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Simulates an operator that sends admin requests at the least convenient moments, including requests that must be
 * refused.
 */
final class Operator {

    private static final long SECOND = 1_000_000_000L;
    private static final long TIMEOUT_NANOS = 6 * SECOND;

    private record WaitingAction(AdminAction adminAction, long untilNanos) {}

    /**
     * A fault that waits until a joint membership takes effect while the victim leads.
     *
     * @param victim the number of the server that the fault hits
     * @param atFollower whether to wait for the membership to take effect on a follower, rather than on the victim
     */
    private record JointPhaseFault(int victim, boolean atFollower, long untilNanos, long delayNanos, Runnable action) {}

    private final World world;
    private final Nemesis nemesis;
    private final ServerSupervisor supervisor;
    private final List<SimulatedServer> servers;
    private final MembershipTracker tracker;
    private final AdminResultChecks resultChecks;
    private final AdminRequests requests;
    private final FollowUps followUps;
    private final List<WaitingAction> waiting = new ArrayList<>();
    private final List<JointPhaseFault> awaitingJoint = new ArrayList<>();
    private Optional<SelfManagement> selfManagement = Optional.empty();
    private Optional<AdminAction> lastIllegalAction = Optional.empty();
    private final boolean hasMildFaults; // the cluster must keep making progress, so it must not be disrupted further
    private boolean ended;

    Operator(World world, Plan plan, Nemesis nemesis, List<SimulatedServer> servers, MembershipTracker tracker) {
        this.world = world;
        this.nemesis = nemesis;
        supervisor = nemesis.supervisor();
        this.servers = servers;
        this.tracker = tracker;
        hasMildFaults = plan.hasMildFaults();
        resultChecks = new AdminResultChecks(world, tracker, supervisor.counters()::onAdminRequestRefused);
        requests = new AdminRequests(servers, supervisor, plan);
        followUps = new FollowUps(
                world,
                nemesis,
                servers,
                tracker,
                resultChecks,
                /* mayPartition= */ !hasMildFaults && !plan.faults().isEmpty());
        supervisor.onCrash(() -> onTrigger(Trigger.AFTER_CRASH));
    }

    void connect(SelfManagement runSelfManagement) {
        selfManagement = Optional.of(runSelfManagement);
    }

    void start(List<AdminAction> planned) {
        for (AdminAction adminAction : planned) {
            world.in(adminAction.atNanos() - world.nowNanos(), () -> onDue(adminAction));
        }
    }

    /** Stops sending requests. Pending ones may still complete. */
    void end() {
        ended = true;
        followUps.end();
        waiting.clear();
        awaitingJoint.clear();
    }

    /** The violation found in the result of a request. */
    Optional<Violation> violation() {
        return resultChecks.violation();
    }

    /** Whether a request is pending on the current incarnation of one of these servers. */
    boolean hasPendingRequestOn(List<SimulatedServer> among) {
        return resultChecks.hasPendingRequestOn(among);
    }

    /** Checks at the end of the run that no refused change was appended. */
    void finish() {
        resultChecks.finish();
    }

    // --- triggers ---

    private void onDue(AdminAction adminAction) {
        if (ended) {
            return;
        }
        if (adminAction.trigger().waitsForEvent()) {
            waiting.add(new WaitingAction(adminAction, world.nowNanos() + TIMEOUT_NANOS));
        } else {
            run(adminAction);
        }
    }

    /** Called when a server becomes leader. */
    void onLeader() {
        onTrigger(Trigger.NEW_LEADER);
    }

    /** Called when a snapshot chunk is sent. */
    void onSnapshotSent() {
        onTrigger(Trigger.INSTALLING);
    }

    /** Called when the joint membership of a requested change takes effect at a server. */
    void onJointMembership(SimulatedServer server, boolean leads) {
        for (JointPhaseFault pending : List.copyOf(awaitingJoint)) {
            boolean matches = pending.atFollower
                    ? !leads && isLeader(pending.victim)
                    : pending.victim == server.number() && leads;
            if (matches) {
                awaitingJoint.remove(pending);
                if (world.nowNanos() <= pending.untilNanos) {
                    world.in(pending.delayNanos, pending.action);
                }
            }
        }
    }

    /**
     * Called when a leader finds that a voter lost its store. The leader demotes that voter at its next heartbeat. If
     * this operator has sent illegal requests before, it tries to remove the intact voters before that heartbeat.
     */
    void onStoreLost(SimulatedServer leader, CoreEvent.StoreLost lost) {
        if (lastIllegalAction.isPresent() && !ended) {
            AdminAction adminAction = lastIllegalAction.get();
            long term = leader.term();
            Draws draws = new Draws(adminAction.seed() + world.nowNanos());
            world.in(draws.logUniform(1_000, SECOND / 20), () -> removeIntactVoters(adminAction, leader, term, lost));
        }
    }

    private void removeIntactVoters(
            AdminAction adminAction, SimulatedServer leader, long term, CoreEvent.StoreLost lost) {
        if (leader.node().isPresent() && !ended) {
            RaftNode node = leader.node().get();
            Optional<AdminRequest> request = IllegalRequests.removeIntactVoters(node.status(), term, lost);
            request.ifPresent(removal -> send(adminAction, removal, leader, node));
        }
    }

    private boolean isLeader(int number) {
        return nemesis.leader().filter(leader -> leader.number() == number).isPresent();
    }

    private void onTrigger(Trigger trigger) {
        if (waiting.isEmpty()) {
            return;
        }
        for (WaitingAction pending : List.copyOf(waiting)) {
            if (pending.adminAction.trigger() == trigger) {
                waiting.remove(pending);
                long delay = new Draws(pending.adminAction.seed()).logUniform(1_000, SECOND / 20);
                if (world.nowNanos() <= pending.untilNanos) {
                    world.in(delay, () -> run(pending.adminAction));
                }
            }
        }
    }

    // --- actions ---

    private void run(AdminAction adminAction) {
        if (adminAction.kind().needsPolicy()) {
            selfManagement.filter(_ -> !ended).ifPresent(cluster -> cluster.operator.run(adminAction));
            return;
        }
        Optional<SimulatedServer> recipient = adminAction.target() == AdminAction.LEADER
                ? nemesis.leader()
                : Optional.of(servers.get(adminAction.target() - 1));
        Optional<RaftNode> node = recipient.flatMap(SimulatedServer::node);
        if (ended || node.isEmpty()) {
            return;
        }
        Draws draws = new Draws(adminAction.seed());
        RaftStatus status = node.get().status();
        for (AdminRequest request : requests.draw(adminAction, status, draws)) {
            send(adminAction, request, recipient.get(), node.get());
            startJoiningServers(request);
            request.repeatable().ifPresent(change -> followUps.plan(adminAction, change, recipient.get()));
            if (adminAction.kind() == ActionKind.REPLACE && !hasMildFaults) {
                request.target().ifPresent(target -> partitionOneVoter(adminAction, status, target));
            }
        }
        lastIllegalAction = adminAction.kind() == ActionKind.ILLEGAL ? Optional.of(adminAction) : lastIllegalAction;
        injectFaultAfter(adminAction, recipient.get(), draws);
    }

    void send(AdminAction adminAction, AdminRequest request, SimulatedServer server, RaftNode node) {
        world.log("operator", () -> adminAction.number() + ": asks " + server + " to " + request.description());
        resultChecks.send(request, server, node, succeeded -> {
            if (succeeded) {
                stopRemovedServers(request);
                selfManagement
                        .filter(_ -> adminAction.kind() == ActionKind.TRANSFER)
                        .ifPresent(cluster -> cluster.count(PolicyCounter.TRANSFER));
            }
        });
    }

    /**
     * During some replacements, partitions one voter until the added server leads. The voter then hears from a leader
     * that its own membership does not list.
     */
    private void partitionOneVoter(AdminAction adminAction, RaftStatus status, Membership target) {
        // A stream's name is only a salt. Renaming it would change every recorded seed.
        Draws draws = Draws.stream(adminAction.seed(), "absence");
        List<NodeId> joining = new ArrayList<>(target.voters());
        joining.removeIf(status.membership()::contains);
        List<NodeId> staying = new ArrayList<>(target.voters());
        staying.removeIf(
                id -> joining.contains(id) || id.equals(status.identity().node()));
        if (!status.isLeader() || joining.isEmpty() || staying.isEmpty() || !draws.chance(0.4)) {
            return;
        }
        long outageNanos = draws.between(3 * SECOND, 8 * SECOND);
        nemesis.isolate(
                servers.get((int) staying.get(draws.nextInt(staying.size())).value() - 1), outageNanos);
        long newVoter = joining.getFirst().value();
        AdminRequest transfer =
                AdminRequest.plain("transfer leadership to " + newVoter, node -> node.transferLeadership(newVoter));
        world.in(
                outageNanos - SECOND,
                () -> nemesis.leader()
                        .filter(_ -> !ended)
                        .ifPresent(leader -> send(
                                adminAction, transfer, leader, leader.node().orElseThrow())));
    }

    /** Starts the stopped servers that belong to the requested membership. */
    private void startJoiningServers(AdminRequest request) {
        Optional<Membership> target = request.target();
        for (SimulatedServer server : servers) {
            if (target.isPresent() && target.get().contains(server.id()) && !server.isUp()) {
                world.in(SECOND / 10, () -> supervisor.restart(server));
            }
        }
    }

    /**
     * Stops the removed servers, if the request says so. A removed server that keeps running might be unaware of its
     * removal, and keep campaigning.
     */
    private void stopRemovedServers(AdminRequest request) {
        for (SimulatedServer server : servers) {
            boolean shouldStop = request.removes(server.id())
                    && server.isUp()
                    && !tracker.mayBelong(server.id())
                    && request.stopsRemoved();
            if (shouldStop && !ended && !server.isSyncing()) {
                world.log("operator", () -> "stops " + server);
                supervisor.stopIndefinitely(server);
            }
        }
    }

    /** Schedules the faults that follow a request. If the change has a joint phase, they usually wait for it. */
    private void injectFaultAfter(AdminAction adminAction, SimulatedServer recipient, Draws draws) {
        Trigger trigger = adminAction.trigger();
        long delayNanos = draws.between(0, adminAction.maxFaultDelayNanos());
        long outageNanos = draws.between(SECOND, 6 * SECOND);
        Draws jointDraws = new Draws(~adminAction.seed()); // a separate random stream
        if (mayBeJoint(adminAction) && jointDraws.chance(0.5) && !hasMildFaults) {
            awaitJointPhase(recipient, /* atFollower= */ true, 0, () -> nemesis.isolate(recipient, outageNanos));
        }
        if (trigger == Trigger.THEN_CUT_OFF) {
            if (draws.chance(0.3)) {
                nemesis.isolate(recipient, outageNanos); // before the change is replicated
            } else {
                injectInJointPhase(adminAction, recipient, delayNanos, () -> nemesis.isolate(recipient, outageNanos));
            }
        } else if (trigger == Trigger.THEN_CRASH) {
            injectInJointPhase(
                    adminAction, recipient, delayNanos, () -> nemesis.crash(recipient, outageNanos / 2, draws));
        }
    }

    private void injectInJointPhase(
            AdminAction adminAction, SimulatedServer recipient, long delayNanos, Runnable jointFault) {
        if (mayBeJoint(adminAction) && new Draws(adminAction.seed()).chance(0.7)) {
            awaitJointPhase(recipient, /* atFollower= */ false, delayNanos, jointFault);
        } else {
            world.in(delayNanos, jointFault);
        }
    }

    private static boolean mayBeJoint(AdminAction adminAction) {
        return adminAction.kind() == ActionKind.SEVERAL || adminAction.kind() == ActionKind.REPLACE;
    }

    private void awaitJointPhase(SimulatedServer recipient, boolean atFollower, long delayNanos, Runnable jointFault) {
        awaitingJoint.add(new JointPhaseFault(
                recipient.number(), atFollower, world.nowNanos() + TIMEOUT_NANOS, delayNanos, jointFault));
    }
}
