package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks bootstraps, and each membership that the policy appends (N1 to N7). The checks rely on true time and on what the network delivered, and use none of the policy's code.
 */
final class PolicyRules {

    /** A process that has replied to this many heartbeats after it caught up has had ample time to learn that it is a member. */
    private static final int REPLIES_OF_A_MEMBER = 24;

    /** Called when a leader bootstraps. */
    Consumer<ManagedServer> afterBootstrap = _ -> {};

    /** Called when the policy has appended a joint membership. */
    Consumer<ManagedServer> afterJointChange = _ -> {};

    private final SelfManagement cluster;
    private final Set<MembershipChange> operatorChanges = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<ManagedProcess> removed = new HashSet<>();
    private final Set<ManagedProcess> mustStayOut = new HashSet<>();
    private final Set<NodeId> formerMembers = new HashSet<>();
    private Optional<String> history = Optional.empty();
    private Optional<Membership> committed = Optional.empty();
    private long committedIndex;
    private long pausedFromTerm = Long.MAX_VALUE;

    PolicyRules(SelfManagement cluster) {
        this.cluster = cluster;
    }

    /** The number of voters, including the learners that were demoted only because they lost their disks. */
    static int seats(Membership membership) {
        return (int) membership.members().keySet().stream()
                .filter(id -> hasSeat(membership, id))
                .count();
    }

    static boolean hasSeat(Membership membership, NodeId id) {
        return membership.voters().contains(id) || (membership.isLearner(id) && membership.storeOf(id) != 0);
    }

    void onOperatorRequest(MembershipChange change) {
        operatorChanges.add(change);
    }

    boolean isByOperator(MembershipChange change) {
        return operatorChanges.contains(change);
    }

    /** Records that the leader of this term has acknowledged a pause. A leader of an earlier term may not know of the pause, but it cannot commit a change. */
    void onPaused(long term) {
        pausedFromTerm = Math.min(pausedFromTerm, term);
    }

    void onResumeRequested() {
        pausedFromTerm = Long.MAX_VALUE;
    }

    private boolean isPaused() {
        return pausedFromTerm != Long.MAX_VALUE;
    }

    /** Records a forced membership. All processes are down, so none counts as removed, and each must ask to join when it starts. */
    void onForcedMembership(Membership forced) {
        committed = Optional.of(forced);
        history = Optional.empty();
        committedIndex = 0;
        onResumeRequested(); // the survivor may lack the pause
    }

    /** Whether this process was running when its node's removal was committed. */
    boolean wasRemoved(ManagedProcess process) {
        return removed.contains(process);
    }

    /** Whether this process was removed so soon after it had joined that it may still be asking to join. */
    boolean mayAskAgain(ManagedProcess process) {
        return removed.contains(process) && !mustStayOut.contains(process);
    }

    void onRestore() {
        if (isPaused()) {
            cluster.count(PolicyCounter.RESTORE_WHILE_PAUSED);
        }
    }

    void onReply(HeartbeatReply reply) {
        ManagedServer receiver = cluster.server(reply.to());
        ManagedServer sender = cluster.server(reply.from());
        receiver.leaderTerm().filter(term -> term.number == reply.term()).ifPresent(term -> {
            if (receiver.core().membership().contains(sender.id)) {
                term.onReply(reply);
                if (hasCommittedIn(sender, reply.term())
                        && receiver.core().membershipIndex() <= receiver.core().commitIndex()) {
                    sender.process().repliesToLeaders++;
                }
            }
        });
    }

    /** A node that has not caught up in the current term cannot trust its log, so it rightly goes on asking to join. */
    private static boolean hasCommittedIn(ManagedServer server, long term) {
        return server.isUp() && server.core().termAt(server.core().commitIndex()) == term;
    }

    void onElected(ManagedProcess leader) {
        if (isPaused()) {
            cluster.count(PolicyCounter.ELECTION_WHILE_PAUSED);
        }
        if (leader.core().lastIndex() > 1) {
            return;
        }
        // Disks are wiped only after the bootstrap, and never those of all members.
        if (leader.server.wasWiped()) {
            throw new Violation("N1", leader.server + " bootstraps again, although a member has data");
        }
        for (ManagedServer unasked : cluster.servers(server -> server.isInitial() && !server.hasStore())) {
            throw new Violation("N1", leader.server + " bootstraps, although " + unasked + " cannot have answered");
        }
        afterBootstrap.accept(leader.server);
    }

    void onReady(ManagedProcess process) {
        RaftCore core = process.core();
        if (core.role() != RaftRole.LEADER || core.termAt(core.commitIndex()) != core.currentTerm()) {
            return;
        }
        Optional<String> own = process.node().historyId();
        if (history.isEmpty()) {
            history = own;
        } else if (own.isPresent() && !own.equals(history)) {
            throw new Violation("N1", process.server + " leads the history " + own + " instead of " + history);
        }
        if (core.membershipIndex() > committedIndex && core.membershipIndex() <= core.commitIndex()) {
            onCommitted(core.membership());
            committedIndex = core.membershipIndex();
        }
    }

    private void onCommitted(Membership membership) {
        Membership before = committed.orElse(cluster.plan.initialMembership());
        for (ManagedServer gone :
                cluster.servers(server -> before.contains(server.id) && !membership.contains(server.id))) {
            formerMembers.add(gone.id);
            if (gone.isUp()) {
                removed.add(gone.process());
                if (gone.process().repliesToLeaders >= REPLIES_OF_A_MEMBER) {
                    mustStayOut.add(gone.process());
                }
            }
        }
        if (committed.isEmpty()) {
            cluster.count(PolicyCounter.BOOTSTRAP);
        }
        committed = Optional.of(membership);
    }

    /** Checks a membership that the policy of this term's leader has appended. */
    void onChange(LeaderTerm term, Membership before, Membership after) {
        cluster.world.log(term.leader.server, () -> "decides " + describe(before) + " -> " + describe(after));
        Change change = new Change(term, before, after);
        change.require("N7", term.number < pausedFromTerm, "while the policy is paused");
        change.require(
                "N2",
                after.voters().size() >= before.voters().size() && seats(after) >= seats(before),
                "and lowers the number of voters");
        for (Member member : before.members().values()) {
            checkMember(change, member);
        }
        for (NodeId id : after.members().keySet()) {
            if (!before.contains(id)) {
                checkJoin(change, id);
            }
        }
        if (seats(after) > seats(before)) {
            checkGrowth(change);
        }
        if (after.isJoint()) {
            afterJointChange.accept(term.leader.server);
        }
    }

    private void checkMember(Change change, Member member) {
        NodeId id = member.id();
        Member now = change.after.member(id).orElse(member);
        change.require(
                "N5",
                now.address().equals(member.address()) && now.priority() == member.priority(),
                "and alters " + id);
        boolean stays =
                change.after.voters().contains(id) || change.after.learners().contains(id);
        boolean wasVoter = change.before.voters().contains(id);
        if (hasSeat(change.before, id) && !hasSeat(change.after, id)) {
            requireSilence(change, id, cluster.profile.replaceAfterNanos());
            change.expect(stays ? "demote" : "remove", id);
            cluster.count(wasVoter ? PolicyCounter.VOTER_REPLACED : PolicyCounter.WIPED_VOTER_REPLACED);
        } else if (!stays) {
            requireSilence(change, id, cluster.profile.removeAfterNanos());
            change.expect("remove", id);
            cluster.count(PolicyCounter.LEARNER_REMOVED);
        } else if (!wasVoter && change.after.voters().contains(id)) {
            change.require("N4", cluster.profile.isEligible(id), "although " + id + " is not eligible");
            change.require(
                    "N4",
                    change.term.hasHeard(id) && change.term.silentNanos(id) <= 2 * cluster.profile.timeoutNanos(),
                    "although " + id + " does not reply");
            requireHealth(change, id);
            change.expect("promote", id);
        }
    }

    /** The policy allows two heartbeat intervals. Half of another covers the drift of the leader's clock. */
    private void requireHealth(Change change, NodeId id) {
        Fitness fitness = change.term.fitness;
        long recentNanos = cluster.plan.config().heartbeatInterval().toNanos() * 5 / 2;
        change.require(
                "N4",
                fitness.hasHeardSince(id, change.term.leader.cycleStartNanos() - recentNanos),
                "although " + id + " has missed the latest heartbeats");
        change.require("N4", !fitness.isUnfit(id), "although " + id + " is known to be dead or unable to serve");
    }

    private void requireSilence(Change change, NodeId id, long nanos) {
        long silent = change.term.silentNanos(id);
        change.require(
                "N3",
                silent >= cluster.shortest(nanos),
                "although it has missed " + id + " for only " + silent / 1_000_000 + " ms");
    }

    private void checkJoin(Change change, NodeId id) {
        change.require("N5", change.after.isLearner(id) && !hasSeat(change.after, id), "and gives a joiner a vote");
        ManagedServer joiner = cluster.server(id);
        change.require(
                "N6",
                !joiner.hasStore() || !mustStayOut.contains(joiner.process()),
                "although " + id + " has not restarted since its removal");
        change.expect("add", id);
        cluster.count(formerMembers.contains(id) ? PolicyCounter.REJOIN : PolicyCounter.JOIN);
    }

    private void checkGrowth(Change change) {
        int seats = seats(change.after);
        int added = seats - seats(change.before);
        change.require("N4", seats % 2 == 1 && added <= 2, "and does not grow to the next odd number");
        change.require("N4", seats <= cluster.profile.voters(), "and exceeds its target");
        cluster.count(added == 2 ? PolicyCounter.GROWTH_BY_TWO : PolicyCounter.GROWTH_BY_ONE);
    }

    /** Lists the roles. A star marks a learner that counts as a voter. */
    static String describe(Membership membership) {
        return "voters " + membership.voters() + (membership.isJoint() ? " from " + membership.outgoingVoters() : "")
                + ", learners "
                + membership.learners().stream()
                        .map(id -> id + (hasSeat(membership, id) ? "*" : ""))
                        .toList();
    }

    private record Change(LeaderTerm term, Membership before, Membership after) {

        void require(String invariant, boolean holds, String otherwise) {
            if (!holds) {
                throw new Violation(
                        invariant,
                        term.leader.server + " changes " + describe(before) + " to " + describe(after) + " "
                                + otherwise);
            }
        }

        void expect(String action, NodeId id) {
            term.leader.decisions.expect(action, id);
        }
    }
}
