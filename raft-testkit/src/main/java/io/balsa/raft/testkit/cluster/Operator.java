package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Notice;
import io.balsa.raft.testkit.Draws;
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
    private static final long PATIENCE_NANOS = 6 * SECOND;

    private record Waiting(AdminAction adminAction, long untilNanos) {}

    /**
     * A fault that waits until a joint membership takes effect at the victim, or at a server that received it from the
     * victim.
     */
    private record JointPhaseFault(int victim, boolean heard, long untilNanos, long soonNanos, Runnable what) {}

    private final World world;
    private final Nemesis nemesis;
    private final ServerSupervisor supervisor;
    private final List<SimulatedServer> servers;
    private final MembershipTracker tracker;
    private final AdminResultChecks resultChecks;
    private final Requests requests;
    private final FollowUps followUps;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<JointPhaseFault> awaitingJoint = new ArrayList<>();
    private Optional<AdminAction> illegal = Optional.empty(); // the latest illegal action
    private final boolean isGentle;
    private boolean ended;

    /** Creates an operator that is idle until it is started. */
    Operator(World world, Plan plan, Nemesis nemesis, List<SimulatedServer> servers, MembershipTracker tracker) {
        this.world = world;
        this.nemesis = nemesis;
        supervisor = nemesis.supervisor();
        this.servers = servers;
        this.tracker = tracker;
        isGentle = plan.isGentle();
        resultChecks = new AdminResultChecks(world, tracker, supervisor.counters()::onSnapshotRefused);
        requests = new Requests(servers, supervisor, plan.config());
        followUps = new FollowUps(
                world,
                nemesis,
                servers,
                tracker,
                resultChecks,
                !isGentle && !plan.faults().isEmpty());
        supervisor.onCrash(() -> onMoment(Trigger.AFTER_CRASH));
    }

    void begin(List<AdminAction> planned) {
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
    boolean isWaitingFor(List<SimulatedServer> some) {
        return resultChecks.areWaitingFor(some);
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
            waiting.add(new Waiting(adminAction, world.nowNanos() + PATIENCE_NANOS));
        } else {
            run(adminAction);
        }
    }

    /** Called when a server becomes leader. */
    void onLeader() {
        onMoment(Trigger.NEW_LEADER);
    }

    /** Called when a snapshot chunk is sent. */
    void onSnapshotSent() {
        onMoment(Trigger.INSTALLING);
    }

    /** Called when the joint membership of a requested change takes effect at a server. */
    void onJoint(SimulatedServer server, boolean leads) {
        for (JointPhaseFault one : List.copyOf(awaitingJoint)) {
            boolean isIt = one.heard ? !leads && isLeader(one.victim) : one.victim == server.number() && leads;
            if (isIt) {
                awaitingJoint.remove(one);
                if (world.nowNanos() <= one.untilNanos) {
                    world.in(one.soonNanos, one.what);
                }
            }
        }
    }

    /**
     * Called when a leader finds that a voter lost its store. The leader demotes that voter at its next heartbeat.
     * Until then, an operator that sends illegal requests tries to remove the intact voters.
     */
    void onStoreLost(SimulatedServer leader, Notice.StoreLost lost) {
        if (illegal.isPresent() && !ended) {
            AdminAction adminAction = illegal.get();
            long term = leader.term();
            Draws draws = new Draws(adminAction.seed() + world.nowNanos());
            world.in(draws.logUniform(1_000, SECOND / 20), () -> removeIntactVoters(adminAction, leader, term, lost));
        }
    }

    private void removeIntactVoters(AdminAction adminAction, SimulatedServer leader, long term, Notice.StoreLost lost) {
        if (leader.node().isPresent() && !ended) {
            RaftNode node = leader.node().get();
            Optional<Request> request = IllegalRequests.removeIntactVoters(node.status(), term, lost);
            request.ifPresent(illegalOne -> ask(adminAction, illegalOne, leader, node));
        }
    }

    private boolean isLeader(int number) {
        return nemesis.leader().filter(leader -> leader.number() == number).isPresent();
    }

    private void onMoment(Trigger moment) {
        if (waiting.isEmpty()) {
            return;
        }
        for (Waiting one : List.copyOf(waiting)) {
            if (one.adminAction.trigger() == moment) {
                waiting.remove(one);
                long delay = new Draws(one.adminAction.seed()).logUniform(1_000, SECOND / 20);
                if (world.nowNanos() <= one.untilNanos) {
                    world.in(delay, () -> run(one.adminAction));
                }
            }
        }
    }

    // --- actions ---

    private void run(AdminAction adminAction) {
        Optional<SimulatedServer> asked = adminAction.target() == AdminAction.LEADER
                ? nemesis.leader()
                : Optional.of(servers.get(adminAction.target() - 1));
        Optional<RaftNode> node = asked.flatMap(SimulatedServer::node);
        if (ended || node.isEmpty()) {
            return;
        }
        Draws draws = new Draws(adminAction.seed());
        RaftStatus status = node.get().status();
        for (Request request : requests.draw(adminAction, status, draws)) {
            ask(adminAction, request, asked.get(), node.get());
            prepare(request);
            request.repeatable().ifPresent(change -> followUps.plan(adminAction, change, asked.get()));
            if (adminAction.kind() == ActionKind.REPLACE && !isGentle) {
                request.target().ifPresent(target -> leaveOneOut(adminAction, status, target));
            }
        }
        illegal = adminAction.kind() == ActionKind.ILLEGAL ? Optional.of(adminAction) : illegal;
        then(adminAction, asked.get(), draws);
    }

    private void ask(AdminAction adminAction, Request request, SimulatedServer server, RaftNode node) {
        world.log("operator", () -> adminAction.number() + ": asks " + server + " to " + request.what());
        resultChecks.ask(request, server, node, done -> {
            if (done) {
                after(request);
            }
        });
    }

    /** In some replacements one voter is partitioned throughout, and returns to a leader that it has never heard of. */
    private void leaveOneOut(AdminAction adminAction, RaftStatus asked, Membership target) {
        Draws draws = Draws.stream(adminAction.seed(), "absence");
        List<NodeId> joining = new ArrayList<>(target.voters());
        joining.removeIf(asked.membership()::contains);
        List<NodeId> staying = new ArrayList<>(target.voters());
        staying.removeIf(
                id -> joining.contains(id) || id.equals(asked.identity().node()));
        if (!asked.isLeader() || joining.isEmpty() || staying.isEmpty() || !draws.chance(0.4)) {
            return;
        }
        long away = draws.between(3 * SECOND, 8 * SECOND);
        nemesis.isolate(
                servers.get((int) staying.get(draws.nextInt(staying.size())).value() - 1), away);
        long newcomer = joining.get(0).value();
        Request transfer =
                Request.plain("transfer leadership to " + newcomer, node -> node.transferLeadership(newcomer));
        world.in(
                away - SECOND,
                () -> nemesis.leader()
                        .filter(leader -> !ended)
                        .ifPresent(leader ->
                                ask(adminAction, transfer, leader, leader.node().orElseThrow())));
    }

    /** Brings back the servers that are about to join. */
    private void prepare(Request request) {
        Optional<Membership> target = request.target();
        for (SimulatedServer server : servers) {
            if (target.isPresent() && target.get().contains(server.id()) && !server.isUp()) {
                world.in(SECOND / 10, () -> supervisor.bringBack(server));
            }
        }
    }

    /** Stops some removed servers. The others may not know that they were removed, and keep campaigning. */
    private void after(Request request) {
        for (SimulatedServer server : servers) {
            boolean removed = request.removes(server.id())
                    && server.isUp()
                    && !tracker.mayBelong(server.id())
                    && request.stopsRemoved();
            if (removed && !ended && !server.isSyncing()) {
                world.log("operator", () -> "stops " + server);
                supervisor.abandon(server);
            }
        }
    }

    /** Usually injects a fault during the joint phase, if the change has one. */
    private void then(AdminAction adminAction, SimulatedServer asked, Draws draws) {
        Trigger moment = adminAction.trigger();
        long soon = draws.between(0, adminAction.maxFaultDelayNanos());
        long away = draws.between(SECOND, 6 * SECOND);
        Draws inJoint = new Draws(~adminAction.seed()); // a separate random stream
        if (mayBeJoint(adminAction) && inJoint.chance(0.5) && !isGentle) {
            await(asked, true, 0, () -> nemesis.isolate(asked, away));
        }
        if (moment == Trigger.THEN_CUT_OFF) {
            if (draws.chance(0.3)) {
                nemesis.isolate(asked, away); // before the change is replicated
            } else {
                injectInJointPhase(adminAction, asked, soon, () -> nemesis.isolate(asked, away));
            }
        } else if (moment == Trigger.THEN_CRASH) {
            injectInJointPhase(adminAction, asked, soon, () -> nemesis.crash(asked, away / 2, draws));
        }
    }

    private void injectInJointPhase(
            AdminAction adminAction, SimulatedServer asked, long soonNanos, Runnable jointFault) {
        if (mayBeJoint(adminAction) && new Draws(adminAction.seed()).chance(0.7)) {
            await(asked, false, soonNanos, jointFault);
        } else {
            world.in(soonNanos, jointFault);
        }
    }

    private static boolean mayBeJoint(AdminAction adminAction) {
        return adminAction.kind() == ActionKind.SEVERAL || adminAction.kind() == ActionKind.REPLACE;
    }

    private void await(SimulatedServer asked, boolean heard, long soonNanos, Runnable jointFault) {
        awaitingJoint.add(
                new JointPhaseFault(asked.number(), heard, world.nowNanos() + PATIENCE_NANOS, soonNanos, jointFault));
    }
}
