package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Repeats and withdraws an operator's membership changes, whatever their outcome, and checks the replies (R6). */
final class FollowUps {

    private static final long SECOND = 1_000_000_000L;

    private final World world;
    private final Nemesis nemesis;
    private final List<SimulatedServer> servers;
    private final MembershipTracker tracker;
    private final AdminResultChecks resultChecks;
    private final boolean partitions;
    private boolean ended;

    FollowUps(
            World world,
            Nemesis nemesis,
            List<SimulatedServer> servers,
            MembershipTracker tracker,
            AdminResultChecks resultChecks,
            boolean partitions) {
        this.world = world;
        this.nemesis = nemesis;
        this.servers = servers;
        this.tracker = tracker;
        this.resultChecks = resultChecks;
        this.partitions = partitions;
    }

    void end() {
        ended = true;
    }

    /** Plans what follows a change that was just requested. It must name each server once. */
    void plan(AdminAction adminAction, MembershipChange change, SimulatedServer asked) {
        Draws draws = Draws.stream(adminAction.seed(), "follow-up");
        List<Member> newcomers = newVoters(change);
        if (!newcomers.isEmpty() && draws.chance(0.3)) {
            NodeId newcomer = newcomers.get(0).id();
            if (partitions && asked.leads()) {
                nemesis.isolate(server(newcomer), draws.between(SECOND, 4 * SECOND));
            }
            world.in(draws.logUniform(SECOND / 50, SECOND), () -> meanwhile(adminAction, newcomer, draws));
        }
        if (draws.chance(0.4)) {
            boolean sameServer = draws.chance(0.3);
            world.in(
                    draws.logUniform(SECOND / 1_000, 5 * SECOND),
                    () -> (sameServer ? Optional.of(asked) : nemesis.leader())
                            .ifPresent(server -> repeat(change, server)));
        }
    }

    private static List<Member> newVoters(MembershipChange change) {
        List<Member> voters = new ArrayList<>();
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Add add && add.asVoter()) {
                voters.add(add.member());
            }
        }
        return voters;
    }

    private SimulatedServer server(NodeId id) {
        return servers.get((int) id.value() - 1);
    }

    /** While the newcomer is a learner, removes it, readdresses it, or removes another member ahead of it. */
    private void meanwhile(AdminAction adminAction, NodeId newcomer, Draws draws) {
        Optional<SimulatedServer> leader = nemesis.leader();
        Optional<Membership> now =
                leader.flatMap(SimulatedServer::node).map(node -> node.status().membership());
        if (now.isEmpty() || !now.get().isLearner(newcomer)) {
            return;
        }
        TargetMembership intended = new TargetMembership(now.get());
        List<NodeId> voters = List.copyOf(intended.voters());
        int kind = draws.nextInt(3);
        if (kind == 0) {
            intended.remove(newcomer);
        } else if (kind == 1) {
            String address = SimulatedNetwork.address((int) newcomer.value(), adminAction.number() * 10 + 8);
            intended.alter(intended.member(newcomer).withAddress(address));
        } else {
            intended.remove(voters.get(draws.nextInt(voters.size())));
        }
        ensure(
                intended.change(),
                intended,
                leader.get(),
                kind < 2 ? Counter.CHANGES_WITHDRAWN : Counter.CHANGES_PASSED);
    }

    private void repeat(MembershipChange change, SimulatedServer server) {
        server.node().ifPresent(node -> {
            resultChecks.onRepeated(change);
            TargetMembership intended = new TargetMembership(node.status().membership()).finish(change);
            ensure(change, intended, server, Counter.CHANGES_REPEATED);
        });
    }

    private void ensure(MembershipChange change, TargetMembership intended, SimulatedServer server, Counter counter) {
        Optional<Membership> target = intended.target();
        Optional<RaftNode> node = server.node();
        if (ended
                || node.isEmpty()
                || target.isEmpty()
                || !nemesis.supervisor().integrity().canBecome(target.get())) {
            return;
        }
        long committedIndex = tracker.committedIndex();
        List<Member> wiped = wiped(newVoters(change));
        String what = "ensure " + change.steps();
        world.log("operator", () -> "asks " + server + " to " + what);
        CompletableFuture<Membership> reply = node.get().membership().ensure(change);
        Request request = Request.of(what, asked -> reply, target, Set.of(), true);
        resultChecks.ask(request, server, node.get(), done -> {
            if (done) {
                check(change, reply.join(), committedIndex, wiped);
                nemesis.supervisor().counters().onFollowUp(counter);
            }
        });
    }

    /** The committed member records of those members whose disk has since been wiped. */
    private List<Member> wiped(List<Member> members) {
        return members.stream()
                .flatMap(member -> tracker.committed().member(member.id()).stream())
                .filter(known -> known.storeId() != 0 && server(known.id()).wasWiped())
                .filter(known -> known.storeId() != server(known.id()).storeId())
                .toList();
    }

    private void check(MembershipChange change, Membership got, long committedIndex, List<Member> wiped) {
        String description = "an operator was told that " + change.steps() + " is made";
        if (!tracker.wasCommittedSince(got, committedIndex)) {
            throw new Violation("R6", description + " by " + got + ", which was out of date before the request");
        }
        if (!new TargetMembership(got)
                .finish(change)
                .target()
                .filter(wanted -> TargetMembership.isFulfilledBy(wanted, got))
                .isPresent()) {
            throw new Violation("R6", description + ", but got " + got);
        }
        for (Member lost : wiped) {
            if (got.storeOf(lost.id()) == lost.storeId()) {
                throw new Violation("R6", description + ", but " + lost.id() + " had lost its disk and cannot vote");
            }
        }
    }
}
