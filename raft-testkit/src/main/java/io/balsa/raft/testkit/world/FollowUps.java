package io.balsa.raft.testkit.world;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Errand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Repeats and withdraws an operator's membership changes, whatever their outcome, and checks the replies (R6). */
final class FollowUps {

    private static final long SECOND = 1_000_000_000L;

    private final World world;
    private final Nemesis nemesis;
    private final List<SimulatedServer> servers;
    private final Roster roster;
    private final Inquiries inquiries;
    private final boolean partitions;
    private boolean ended;

    FollowUps(
            World world,
            Nemesis nemesis,
            List<SimulatedServer> servers,
            Roster roster,
            Inquiries inquiries,
            boolean partitions) {
        this.world = world;
        this.nemesis = nemesis;
        this.servers = servers;
        this.roster = roster;
        this.inquiries = inquiries;
        this.partitions = partitions;
    }

    void end() {
        ended = true;
    }

    /** Plans what follows a change that was just requested. It must name each server once. */
    void plan(Errand errand, MembershipChange change, SimulatedServer asked) {
        Draws chance = Draws.stream(errand.chance(), "follow-up");
        List<Member> newcomers = newVoters(change);
        if (!newcomers.isEmpty() && chance.chance(0.3)) {
            NodeId newcomer = newcomers.get(0).id();
            if (partitions && asked.leads()) {
                nemesis.isolate(server(newcomer), chance.between(SECOND, 4 * SECOND));
            }
            world.in(chance.logUniform(SECOND / 50, SECOND), () -> meanwhile(errand, newcomer, chance));
        }
        if (chance.chance(0.4)) {
            boolean sameServer = chance.chance(0.3);
            world.in(
                    chance.logUniform(SECOND / 1_000, 5 * SECOND),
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
    private void meanwhile(Errand errand, NodeId newcomer, Draws chance) {
        Optional<SimulatedServer> leader = nemesis.leader();
        Optional<Membership> now =
                leader.flatMap(SimulatedServer::node).map(node -> node.status().membership());
        if (now.isEmpty() || !now.get().isLearner(newcomer)) {
            return;
        }
        Wish wish = new Wish(now.get());
        List<NodeId> voters = List.copyOf(wish.voters());
        int kind = chance.nextInt(3);
        if (kind == 0) {
            wish.remove(newcomer);
        } else if (kind == 1) {
            String address = SimulatedNetwork.address((int) newcomer.value(), errand.number() * 10 + 8);
            wish.alter(wish.member(newcomer).withAddress(address));
        } else {
            wish.remove(voters.get(chance.nextInt(voters.size())));
        }
        ensure(wish.change(), wish, leader.get(), kind < 2 ? Counter.CHANGES_WITHDRAWN : Counter.CHANGES_PASSED);
    }

    private void repeat(MembershipChange change, SimulatedServer server) {
        server.node().ifPresent(node -> {
            inquiries.onRepeated(change);
            Wish wish = new Wish(node.status().membership()).finish(change);
            ensure(change, wish, server, Counter.CHANGES_REPEATED);
        });
    }

    private void ensure(MembershipChange change, Wish wish, SimulatedServer server, Counter counter) {
        Optional<Membership> target = wish.target();
        Optional<RaftNode> node = server.node();
        if (ended
                || node.isEmpty()
                || target.isEmpty()
                || !nemesis.caretaker().soundness().canBecome(target.get())) {
            return;
        }
        long committedIndex = roster.committedIndex();
        List<Member> wiped = wiped(newVoters(change));
        String what = "ensure " + change.steps();
        world.tell("operator", () -> "asks " + server + " to " + what);
        CompletableFuture<Membership> reply = node.get().membership().ensure(change);
        Request request = new Request(
                what,
                asked -> reply,
                target,
                false,
                Optional.empty(),
                Set.of(),
                true,
                new TreeSet<>(),
                false,
                Optional.empty());
        inquiries.ask(request, server, node.get(), done -> {
            if (done) {
                check(change, reply.join(), committedIndex, wiped);
                nemesis.caretaker().counters().onFollowUp(counter);
            }
        });
    }

    /** The committed member records of those members whose disk has since been wiped. */
    private List<Member> wiped(List<Member> members) {
        return members.stream()
                .flatMap(member -> roster.committed().member(member.id()).stream())
                .filter(known -> known.storeId() != 0 && server(known.id()).wasWiped())
                .filter(known -> known.storeId() != server(known.id()).storeId())
                .toList();
    }

    private void check(MembershipChange change, Membership got, long committedIndex, List<Member> wiped) {
        String told = "an operator was told that " + change.steps() + " is made";
        if (!roster.wasCommittedSince(got, committedIndex)) {
            throw new Violation("R6", told + " by " + got + ", which was out of date before the request");
        }
        if (!new Wish(got)
                .finish(change)
                .target()
                .filter(wanted -> Wish.isFulfilledBy(wanted, got))
                .isPresent()) {
            throw new Violation("R6", told + ", but got " + got);
        }
        for (Member lost : wiped) {
            if (got.storeOf(lost.id()) == lost.storeId()) {
                throw new Violation("R6", told + ", but " + lost.id() + " had lost its disk and cannot vote");
            }
        }
    }
}
