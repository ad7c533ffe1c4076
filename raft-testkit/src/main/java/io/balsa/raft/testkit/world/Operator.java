package io.balsa.raft.testkit.world;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Notice;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Act;
import io.balsa.raft.testkit.plan.Errand;
import io.balsa.raft.testkit.plan.Moment;
import io.balsa.raft.testkit.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Simulates an operator who sends admin requests at the least convenient moments, including requests that must be
 * refused.
 */
final class Operator {

    private static final long SECOND = 1_000_000_000L;
    private static final long PATIENCE_NANOS = 6 * SECOND;

    private record Waiting(Errand errand, long untilNanos) {}

    /**
     * A fault that waits until a joint membership takes effect at the victim, or at a server that received it from the
     * victim.
     */
    private record Blow(int victim, boolean heard, long untilNanos, long soonNanos, Runnable what) {}

    private final World world;
    private final Nemesis nemesis;
    private final Caretaker caretaker;
    private final List<SimulatedServer> servers;
    private final Roster roster;
    private final Inquiries inquiries;
    private final Requests requests;
    private final FollowUps followUps;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Blow> awaitingJoint = new ArrayList<>();
    private Optional<Errand> illegal = Optional.empty(); // the latest illegal action
    private final boolean isGentle;
    private boolean ended;

    /** Creates an operator that is idle until it is started. */
    Operator(World world, Plan plan, Nemesis nemesis, List<SimulatedServer> servers, Roster roster) {
        this.world = world;
        this.nemesis = nemesis;
        caretaker = nemesis.caretaker();
        this.servers = servers;
        this.roster = roster;
        isGentle = plan.isGentle();
        inquiries = new Inquiries(world, roster, caretaker.counters()::onSnapshotRefused);
        requests = new Requests(servers, caretaker, plan.config());
        followUps = new FollowUps(
                world,
                nemesis,
                servers,
                roster,
                inquiries,
                !isGentle && !plan.faults().isEmpty());
        caretaker.onCrash(() -> onMoment(Moment.AFTER_CRASH));
    }

    void begin(List<Errand> planned) {
        for (Errand errand : planned) {
            world.in(errand.atNanos() - world.nowNanos(), () -> onDue(errand));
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
        return inquiries.violation();
    }

    /** Whether a request is pending on the current incarnation of one of these servers. */
    boolean isWaitingFor(List<SimulatedServer> some) {
        return inquiries.areWaitingFor(some);
    }

    /** Checks at the end of the run that no refused change was appended. */
    void finish() {
        inquiries.finish();
    }

    // --- triggers ---

    private void onDue(Errand errand) {
        if (ended) {
            return;
        }
        if (errand.moment().isAwaited()) {
            waiting.add(new Waiting(errand, world.nowNanos() + PATIENCE_NANOS));
        } else {
            run(errand);
        }
    }

    /** Called when a server becomes leader. */
    void onLeader() {
        onMoment(Moment.NEW_LEADER);
    }

    /** Called when a snapshot chunk is sent. */
    void onSnapshotSent() {
        onMoment(Moment.INSTALLING);
    }

    /** Called when the joint membership of a requested change takes effect at a server. */
    void onJoint(SimulatedServer server, boolean leads) {
        for (Blow one : List.copyOf(awaitingJoint)) {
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
            Errand errand = illegal.get();
            long term = leader.term();
            Draws chance = new Draws(errand.chance() + world.nowNanos());
            world.in(chance.logUniform(1_000, SECOND / 20), () -> letGo(errand, leader, term, lost));
        }
    }

    private void letGo(Errand errand, SimulatedServer leader, long term, Notice.StoreLost lost) {
        if (leader.node().isPresent() && !ended) {
            RaftNode node = leader.node().get();
            Optional<Request> request = IllegalRequests.letGo(node.status(), term, lost);
            request.ifPresent(illegalOne -> ask(errand, illegalOne, leader, node));
        }
    }

    private boolean isLeader(int number) {
        return nemesis.leader().filter(leader -> leader.number() == number).isPresent();
    }

    private void onMoment(Moment moment) {
        if (waiting.isEmpty()) {
            return;
        }
        for (Waiting one : List.copyOf(waiting)) {
            if (one.errand.moment() == moment) {
                waiting.remove(one);
                long delay = new Draws(one.errand.chance()).logUniform(1_000, SECOND / 20);
                if (world.nowNanos() <= one.untilNanos) {
                    world.in(delay, () -> run(one.errand));
                }
            }
        }
    }

    // --- actions ---

    private void run(Errand errand) {
        Optional<SimulatedServer> asked =
                errand.asked() == Errand.LEADER ? nemesis.leader() : Optional.of(servers.get(errand.asked() - 1));
        Optional<RaftNode> node = asked.flatMap(SimulatedServer::node);
        if (ended || node.isEmpty()) {
            return;
        }
        Draws chance = new Draws(errand.chance());
        RaftStatus status = node.get().status();
        for (Request request : requests.draw(errand, status, chance)) {
            ask(errand, request, asked.get(), node.get());
            prepare(request);
            request.repeatable().ifPresent(change -> followUps.plan(errand, change, asked.get()));
            if (errand.act() == Act.REPLACE && !isGentle) {
                request.target().ifPresent(target -> leaveOneOut(errand, status, target));
            }
        }
        illegal = errand.act() == Act.ILLEGAL ? Optional.of(errand) : illegal;
        then(errand, asked.get(), chance);
    }

    private void ask(Errand errand, Request request, SimulatedServer server, RaftNode node) {
        world.tell("operator", () -> errand.number() + ": asks " + server + " to " + request.what());
        inquiries.ask(request, server, node, done -> {
            if (done) {
                after(request);
            }
        });
    }

    /** In some replacements one voter is partitioned throughout, and returns to a leader that it has never heard of. */
    private void leaveOneOut(Errand errand, RaftStatus asked, Membership target) {
        Draws chance = Draws.stream(errand.chance(), "absence");
        List<NodeId> joining = new ArrayList<>(target.voters());
        joining.removeIf(asked.membership()::contains);
        List<NodeId> staying = new ArrayList<>(target.voters());
        staying.removeIf(
                id -> joining.contains(id) || id.equals(asked.identity().node()));
        if (!asked.isLeader() || joining.isEmpty() || staying.isEmpty() || !chance.chance(0.4)) {
            return;
        }
        long away = chance.between(3 * SECOND, 8 * SECOND);
        nemesis.isolate(
                servers.get((int) staying.get(chance.nextInt(staying.size())).value() - 1), away);
        long newcomer = joining.get(0).value();
        Request transfer =
                Request.plain("transfer leadership to " + newcomer, node -> node.transferLeadership(newcomer));
        world.in(
                away - SECOND,
                () -> nemesis.leader()
                        .filter(leader -> !ended)
                        .ifPresent(leader ->
                                ask(errand, transfer, leader, leader.node().orElseThrow())));
    }

    /** Brings back the servers that are about to join. */
    private void prepare(Request request) {
        Optional<Membership> target = request.target();
        for (SimulatedServer server : servers) {
            if (target.isPresent() && target.get().contains(server.id()) && !server.isUp()) {
                world.in(SECOND / 10, () -> caretaker.bringBack(server));
            }
        }
    }

    /** Stops some removed servers. The others may not know that they were removed, and keep campaigning. */
    private void after(Request request) {
        for (SimulatedServer server : servers) {
            boolean removed = request.removes(server.id())
                    && server.isUp()
                    && !roster.mayBelong(server.id())
                    && request.stopsWhoGoes();
            if (removed && !ended && !server.isSyncing()) {
                world.tell("operator", () -> "stops " + server);
                caretaker.abandon(server);
            }
        }
    }

    /** Usually injects a fault during the joint phase, if the change has one. */
    private void then(Errand errand, SimulatedServer asked, Draws chance) {
        Moment moment = errand.moment();
        long soon = chance.between(0, errand.withinNanos());
        long away = chance.between(SECOND, 6 * SECOND);
        Draws inJoint = new Draws(~errand.chance()); // a separate random stream
        if (mayBeJoint(errand) && inJoint.chance(0.5) && !isGentle) {
            await(asked, true, 0, () -> nemesis.isolate(asked, away));
        }
        if (moment == Moment.THEN_CUT_OFF) {
            if (chance.chance(0.3)) {
                nemesis.isolate(asked, away); // before the change is replicated
            } else {
                strike(errand, asked, soon, () -> nemesis.isolate(asked, away));
            }
        } else if (moment == Moment.THEN_CRASH) {
            strike(errand, asked, soon, () -> nemesis.crash(asked, away / 2, chance));
        }
    }

    private void strike(Errand errand, SimulatedServer asked, long soonNanos, Runnable blow) {
        if (mayBeJoint(errand) && new Draws(errand.chance()).chance(0.7)) {
            await(asked, false, soonNanos, blow);
        } else {
            world.in(soonNanos, blow);
        }
    }

    private static boolean mayBeJoint(Errand errand) {
        return errand.act() == Act.SEVERAL || errand.act() == Act.REPLACE;
    }

    private void await(SimulatedServer asked, boolean heard, long soonNanos, Runnable blow) {
        awaitingJoint.add(new Blow(asked.number(), heard, world.nowNanos() + PATIENCE_NANOS, soonNanos, blow));
    }
}
