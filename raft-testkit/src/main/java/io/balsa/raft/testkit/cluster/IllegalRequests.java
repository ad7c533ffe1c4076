package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.AdminAction;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Draws admin requests that every node must refuse. */
final class IllegalRequests {

    private static final long UNKNOWN_ID = 999;

    private final List<SimulatedServer> servers;
    private final int maxCommandBytes;

    IllegalRequests(List<SimulatedServer> servers, int maxCommandBytes) {
        this.servers = servers;
        this.maxCommandBytes = maxCommandBytes;
    }

    /** Returns one request, or none if the drawn kind does not apply to this membership. */
    List<AdminRequest> draw(AdminAction adminAction, RaftStatus status, Draws draws) {
        return draws.nextInt(3) > 0 ? change(adminAction, status, draws) : otherRequest(adminAction, status, draws);
    }

    /**
     * Returns a request to remove all voters except two: the leader, and a voter that lost its store. That change would
     * leave no usable quorum. The result is empty if that voter is already demoted, or if a new leader might be unaware
     * of the loss.
     */
    static Optional<AdminRequest> removeIntactVoters(RaftStatus leader, long term, CoreEvent.StoreLost lost) {
        Membership current = leader.membership();
        NodeId self = leader.identity().node();
        boolean leaderKnowsLoss = leader.term() == term && current.storeOf(lost.peer()) == lost.knownStoreId();
        if (!leaderKnowsLoss
                || !current.isVoter(lost.peer())
                || !current.isVoter(self)
                || current.voters().size() < 3) {
            return Optional.empty();
        }
        MembershipChange change = MembershipChange.begin();
        for (NodeId id : current.voters()) {
            change = id.equals(self) || id.equals(lost.peer()) ? change : change.remove(id);
        }
        List<AdminRequest> request = expectingRefusal(
                "remove all others, though " + lost.peer() + " lost its data",
                change,
                leader,
                ChangeRefusal.QUORUM_LOST);
        return request.stream().findFirst();
    }

    private List<AdminRequest> change(AdminAction adminAction, RaftStatus status, Draws draws) {
        Membership current = status.membership();
        MembershipChange change = MembershipChange.begin();
        NodeId nonMember = new NodeId(UNKNOWN_ID);
        NodeId voter = any(List.copyOf(current.voters()), draws);
        return switch (draws.nextInt(8)) {
            case 0 -> {
                MembershipChange all = change;
                for (NodeId id : current.voters()) {
                    all = draws.nextBoolean() ? all.remove(id) : all.demote(id);
                }
                yield expectingRefusal("remove every voter", all, status, ChangeRefusal.LAST_VOTER);
            }
            case 1 -> {
                Member duplicate = new Member(voter, unusedAddress(voter, adminAction));
                yield expectingRefusal(
                        "add " + voter + " again", change.addVoter(duplicate), status, ChangeRefusal.ALREADY_A_MEMBER);
            }
            case 2 -> withAddressInUse(status, voter);
            case 3 ->
                expectingRefusal("promote a non-member", change.promote(nonMember), status, ChangeRefusal.NOT_A_MEMBER);
            case 4 -> expectingRefusal("promote a voter", change.promote(voter), status, ChangeRefusal.ALREADY_A_VOTER);
            case 5 ->
                expectingRefusal("remove a non-member", change.remove(nonMember), status, ChangeRefusal.NOT_A_MEMBER);
            case 6 -> expectingRefusal("change nothing", change, status, ChangeRefusal.NOTHING_TO_CHANGE);
            default ->
                current.learners().isEmpty()
                        ? List.of()
                        : expectingRefusal(
                                "demote a learner",
                                change.demote(current.learners().first()),
                                status,
                                ChangeRefusal.NOT_A_VOTER);
        };
    }

    private List<AdminRequest> otherRequest(AdminAction adminAction, RaftStatus status, Draws draws) {
        NodeId voter = any(List.copyOf(status.membership().voters()), draws);
        return switch (draws.nextInt(4)) {
            case 0 -> List.of(withWrongMembershipIndex(status, voter, unusedAddress(voter, adminAction)));
            case 1 ->
                List.of(AdminRequest.illegal(
                        "propose an oversized command",
                        EnumSet.noneOf(ChangeRefusal.class),
                        node -> node.propose(new byte[maxCommandBytes + 1])));
            case 2 -> List.of(transferToNonVoter(status.membership(), draws));
            default ->
                List.of(AdminRequest.illegal(
                        "transfer leadership to itself",
                        EnumSet.of(ChangeRefusal.ALREADY_LEADS, ChangeRefusal.NOT_A_MEMBER, ChangeRefusal.NOT_A_VOTER),
                        node -> node.transferLeadership(node.identity().node().value())));
        };
    }

    private static String unusedAddress(NodeId id, AdminAction adminAction) {
        return SimulatedNetwork.address((int) id.value(), adminAction.number() * 10 + 9);
    }

    private List<AdminRequest> withAddressInUse(RaftStatus status, NodeId owner) {
        Membership current = status.membership();
        String taken = current.member(owner).orElseThrow().address();
        for (SimulatedServer server : servers) {
            if (!current.contains(server.id())) {
                return expectingRefusal(
                        "add " + server.id() + " at an address in use",
                        MembershipChange.begin().addLearner(new Member(server.id(), taken)),
                        status,
                        ChangeRefusal.ADDRESS_IN_USE);
            }
        }
        return List.of();
    }

    /**
     * Returns one request that must be refused, for this reason or a transient one, such as a concurrent membership
     * change. Returns an empty list while the membership is joint.
     */
    private static List<AdminRequest> expectingRefusal(
            String description, MembershipChange change, RaftStatus status, ChangeRefusal reason) {
        if (status.membership().isJoint()) {
            return List.of();
        }
        MembershipChange checked = change.onlyIfAt(status.membershipIndex());
        return List.of(AdminRequest.illegal(description, EnumSet.of(reason), new AdminRequest.ChangeCall(checked)));
    }

    private static AdminRequest withWrongMembershipIndex(RaftStatus status, NodeId voter, String address) {
        long index = status.membershipIndex() + 1_000_000;
        MembershipChange change = MembershipChange.begin()
                .alter(status.membership().member(voter).orElseThrow().withAddress(address))
                .onlyIfAt(index);
        return AdminRequest.illegal(
                        "move " + voter + " if the membership index is " + index,
                        EnumSet.noneOf(ChangeRefusal.class),
                        new AdminRequest.ChangeCall(change))
                .withUniqueAddress(address);
    }

    private static AdminRequest transferToNonVoter(Membership current, Draws draws) {
        boolean learner = !current.learners().isEmpty() && draws.nextBoolean();
        long id = learner ? current.learners().first().value() : UNKNOWN_ID;
        return learner
                ? AdminRequest.plain("transfer leadership to the learner " + id, node -> node.transferLeadership(id))
                : AdminRequest.illegal(
                        "transfer leadership to a non-member",
                        EnumSet.of(ChangeRefusal.NOT_A_MEMBER),
                        node -> node.transferLeadership(id));
    }

    private static NodeId any(List<NodeId> ids, Draws draws) {
        return ids.get(draws.nextInt(ids.size()));
    }
}
