package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Retries or withdraws the operator's membership changes, whatever their outcome was, and checks the replies (R6). */
final class FollowUps {

    private static final long SECOND = 1_000_000_000L;

    private final World world;
    private final Nemesis nemesis;
    private final List<SimulatedServer> servers;
    private final MembershipTracker tracker;
    private final AdminResultChecks resultChecks;
    private final boolean mayPartition;
    private boolean ended;

    FollowUps(
            World world,
            Nemesis nemesis,
            List<SimulatedServer> servers,
            MembershipTracker tracker,
            AdminResultChecks resultChecks,
            boolean mayPartition) {
        this.world = world;
        this.nemesis = nemesis;
        this.servers = servers;
        this.tracker = tracker;
        this.resultChecks = resultChecks;
        this.mayPartition = mayPartition;
    }

    void end() {
        ended = true;
    }

    /** Schedules the follow-ups of a change that was just requested. The change must not name a server twice. */
    void plan(AdminAction adminAction, MembershipChange change, SimulatedServer recipient) {
        Draws draws = Draws.stream(adminAction.seed(), "follow-up");
        List<Member> addedVoters = newVoters(change);
        if (!addedVoters.isEmpty() && draws.chance(0.3)) {
            NodeId added = addedVoters.getFirst().id();
            if (mayPartition && recipient.leads()) {
                nemesis.isolate(server(added), draws.between(SECOND, 4 * SECOND));
            }
            world.in(draws.logUniform(SECOND / 50, SECOND), () -> changeDuringCatchUp(adminAction, added, draws));
        }
        if (draws.chance(0.4)) {
            boolean sameServer = draws.chance(0.3);
            world.in(
                    draws.logUniform(SECOND / 1_000, 5 * SECOND),
                    () -> (sameServer ? Optional.of(recipient) : nemesis.leader())
                            .ifPresent(server -> repeat(change, server)));
        }
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Remove remove && draws.chance(0.4)) {
                world.in(draws.logUniform(SECOND / 20, SECOND), () -> addAgain(adminAction, remove.id()));
            }
        }
    }

    /** Adds a removed server as a learner, so soon that the leader may still be replicating to it. */
    private void addAgain(AdminAction adminAction, NodeId removed) {
        Optional<SimulatedServer> leader = nemesis.leader();
        Optional<Membership> current =
                leader.flatMap(SimulatedServer::node).map(node -> node.status().membership());
        if (current.isEmpty()
                || current.get().contains(removed)
                || nemesis.supervisor().integrity().hasUnrepairedLoss(server(removed))) {
            return;
        }
        String address = SimulatedNetwork.address((int) removed.value(), adminAction.number() * 10 + 7);
        TargetMembership intended =
                new TargetMembership(current.get()).add(new Member(removed, address), /* voter= */ false);
        ensure(intended.change(), intended, leader.get(), Counter.MEMBERS_ADDED_AGAIN);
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

    /**
     * While the added server is still a learner, removes it, changes its address, or removes an existing voter. The
     * first two withdraw the change that is waiting for the learner to catch up. The third overtakes that change, and
     * counts as {@code CHANGES_PASSED}.
     */
    private void changeDuringCatchUp(AdminAction adminAction, NodeId added, Draws draws) {
        Optional<SimulatedServer> leader = nemesis.leader();
        Optional<Membership> current =
                leader.flatMap(SimulatedServer::node).map(node -> node.status().membership());
        if (current.isEmpty() || !current.get().isLearner(added)) {
            return;
        }
        TargetMembership intended = new TargetMembership(current.get());
        List<NodeId> voters = List.copyOf(intended.voters());
        int kind = draws.nextInt(3);
        if (kind == 0) {
            intended.remove(added);
        } else if (kind == 1) {
            String address = SimulatedNetwork.address((int) added.value(), adminAction.number() * 10 + 8);
            intended.alter(intended.member(added).withAddress(address));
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
            resultChecks.onRetried(change);
            TargetMembership intended = new TargetMembership(node.status().membership()).withRemainingSteps(change);
            ensure(change, intended, server, Counter.CHANGES_REPEATED);
        });
    }

    private void ensure(MembershipChange change, TargetMembership intended, SimulatedServer server, Counter counter) {
        Optional<Membership> target = intended.target();
        Optional<RaftNode> node = server.node();
        if (ended
                || node.isEmpty()
                || target.isEmpty()
                || !nemesis.supervisor().integrity().canProgressWith(target.get())) {
            return;
        }
        long committedIndex = tracker.committedIndex();
        List<Member> wiped = wiped(newVoters(change));
        String description = "ensure " + change.steps();
        world.log("operator", () -> "asks " + server + " to " + description);
        server.onOperatorRequest(change);
        CompletableFuture<Membership> reply = node.get().membership().ensure(change);
        AdminRequest request = AdminRequest.of(description, _ -> reply, target, Set.of(), /* isLegal= */ true);
        resultChecks.send(request, server, node.get(), succeeded -> {
            if (succeeded) {
                check(change, reply.join(), committedIndex, wiped);
                nemesis.supervisor().counters().coverage().count(counter);
            }
        });
    }

    /**
     * Selects the members whose disk was wiped. Each result carries the old store id, from the committed membership.
     */
    private List<Member> wiped(List<Member> members) {
        return members.stream()
                .flatMap(member -> tracker.committed().member(member.id()).stream())
                .filter(recorded ->
                        recorded.storeId() != 0 && server(recorded.id()).wasWiped())
                .filter(recorded -> recorded.storeId() != server(recorded.id()).storeId())
                .toList();
    }

    private void check(MembershipChange change, Membership result, long committedIndex, List<Member> wiped) {
        String description = "the change " + change.steps() + " was reported as complete";
        if (!tracker.wasCommittedSince(result, committedIndex)) {
            throw new Violation("R6", description + " with " + result + ", which was out of date before the request");
        }
        if (new TargetMembership(result)
                .withRemainingSteps(change)
                .target()
                .filter(target -> TargetMembership.isFulfilledBy(target, result))
                .isEmpty()) {
            throw new Violation("R6", description + ", but the result is " + result);
        }
        for (Member lost : wiped) {
            if (result.storeOf(lost.id()) == lost.storeId()) {
                throw new Violation("R6", description + ", but " + lost.id() + " had lost its disk and cannot vote");
            }
        }
    }
}
