package io.balsa.raft.testkit.membership;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks bootstraps, and each membership that the policy appends (N1 to N7). It judges by true time and by what the
 * network delivered, and uses none of the policy's code.
 */
final class PolicyRules {

    /** A process that has replied to this many heartbeats after it caught up has had ample time to learn that it is a member. */
    private static final int REPLIES_OF_A_MEMBER = 24;

    /** Called when a leader bootstraps. */
    Consumer<Machine> afterBootstrap = leader -> {};

    /** Called when the policy has appended a joint membership. */
    Consumer<Machine> afterJointChange = leader -> {};

    private final Cluster cluster;
    private final Set<MembershipChange> operatorChanges = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Incarnation> removed = new HashSet<>();
    private final Set<Incarnation> mustStayOut = new HashSet<>();
    private final Set<NodeId> formerMembers = new HashSet<>();
    private Optional<String> history = Optional.empty();
    private Optional<Membership> committed = Optional.empty();
    private long committedIndex;
    private long pausedFromTerm = Long.MAX_VALUE;

    PolicyRules(Cluster cluster) {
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

    MembershipChange byOperator(MembershipChange change) {
        operatorChanges.add(change);
        return change;
    }

    boolean isByOperator(MembershipChange change) {
        return operatorChanges.contains(change);
    }

    /** A leader has acknowledged a pause. A deposed one may not know of it, but cannot commit a change either. */
    void onPaused(long term) {
        pausedFromTerm = Math.min(pausedFromTerm, term);
    }

    void onResumeRequested() {
        pausedFromTerm = Long.MAX_VALUE;
    }

    private boolean isPaused() {
        return pausedFromTerm != Long.MAX_VALUE;
    }

    /** No process is running, so the forced membership removes none: each that starts must join. */
    void onForcedMembership(Membership forced) {
        committed = Optional.of(forced);
        history = Optional.empty();
        committedIndex = 0;
        onResumeRequested(); // the survivor may lack the pause
    }

    /** The latest committed membership. */
    Optional<Membership> committed() {
        return committed;
    }

    /** Whether this process was running when its node's removal was committed. */
    boolean wasRemoved(Incarnation process) {
        return removed.contains(process);
    }

    void onRestore() {
        if (isPaused()) {
            cluster.count(Seen.RESTORE_WHILE_PAUSED);
        }
    }

    void onReply(HeartbeatReply reply) {
        Machine receiver = cluster.machine(reply.to()).orElseThrow();
        Machine sender = cluster.machine(reply.from()).orElseThrow();
        receiver.process().term().filter(term -> term.number == reply.term()).ifPresent(term -> {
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
    private static boolean hasCommittedIn(Machine machine, long term) {
        return machine.isUp() && machine.core().termAt(machine.core().commitIndex()) == term;
    }

    void onElected(Incarnation leader) {
        if (isPaused()) {
            cluster.count(Seen.ELECTION_WHILE_PAUSED);
        }
        if (leader.core().lastIndex() > 1) {
            return;
        }
        // Disks are wiped only after the bootstrap, and never those of all members.
        if (leader.machine.wasWiped()) {
            throw new Violation("N1", leader.machine + " bootstraps again, although a member has data");
        }
        for (Machine unasked : cluster.machines(machine -> machine.isInitial() && !machine.hasStore())) {
            throw new Violation("N1", leader.machine + " bootstraps, although " + unasked + " cannot have answered");
        }
        afterBootstrap.accept(leader.machine);
    }

    void onReady(Incarnation process) {
        RaftCore core = process.core();
        if (core.role() != RaftRole.LEADER || core.termAt(core.commitIndex()) != core.currentTerm()) {
            return;
        }
        Optional<String> own = process.node().historyId();
        if (history.isEmpty()) {
            history = own;
        } else if (own.isPresent() && !own.equals(history)) {
            throw new Violation("N1", process.machine + " leads the history " + own + " instead of " + history);
        }
        if (core.membershipIndex() > committedIndex && core.membershipIndex() <= core.commitIndex()) {
            onCommitted(core.membership());
            committedIndex = core.membershipIndex();
        }
    }

    private void onCommitted(Membership membership) {
        Membership before = committed.orElse(cluster.template.initialMembership());
        for (Machine gone :
                cluster.machines(machine -> before.contains(machine.id) && !membership.contains(machine.id))) {
            formerMembers.add(gone.id);
            if (gone.isUp()) {
                removed.add(gone.process());
                if (gone.process().repliesToLeaders >= REPLIES_OF_A_MEMBER) {
                    mustStayOut.add(gone.process());
                }
            }
        }
        if (committed.isEmpty()) {
            cluster.count(Seen.BOOTSTRAP);
        }
        committed = Optional.of(membership);
    }

    /** Checks a membership that the policy of this term's leader has appended. */
    void onChange(Term term, Membership before, Membership after) {
        cluster.world.log(term.leader.machine, () -> "decides " + describe(before) + " -> " + describe(after));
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
            afterJointChange.accept(term.leader.machine);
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
            requireSilence(change, id, cluster.template.replaceAfterNanos());
            change.expect(stays ? "demote" : "remove", id);
            cluster.count(wasVoter ? Seen.VOTER_REPLACED : Seen.WIPED_VOTER_REPLACED);
        } else if (!stays) {
            requireSilence(change, id, cluster.template.removeAfterNanos());
            change.expect("remove", id);
            cluster.count(Seen.LEARNER_REMOVED);
        } else if (!wasVoter && change.after.voters().contains(id)) {
            change.require("N4", cluster.template.isEligible(id), "although " + id + " is not eligible");
            change.require(
                    "N4",
                    change.term.hasHeard(id) && change.term.silentNanos(id) <= 2 * Template.TIMEOUT,
                    "although " + id + " does not reply");
            requireHealth(change, id);
            change.expect("promote", id);
        }
    }

    /** The policy allows two heartbeat intervals. Half of another covers the drift of the leader's clock. */
    private void requireHealth(Change change, NodeId id) {
        Fitness fitness = change.term.fitness;
        long recentNanos = cluster.template.config().heartbeatInterval().toNanos() * 5 / 2;
        change.require(
                "N4",
                fitness.hasHeardSince(id, cluster.world.nowNanos() - recentNanos),
                "although " + id + " has missed the latest heartbeats");
        change.require("N4", !fitness.isUnfit(id), "although " + id + " is known to be dead or unable to serve");
    }

    private void requireSilence(Change change, NodeId id, long nanos) {
        long silent = change.term.silentNanos(id);
        change.require(
                "N3",
                silent >= cluster.template.shortest(nanos),
                "although it has missed " + id + " for only " + silent / Template.MILLISECOND + " ms");
    }

    private void checkJoin(Change change, NodeId id) {
        change.require("N5", change.after.isLearner(id) && !hasSeat(change.after, id), "and gives a joiner a vote");
        Machine joiner = cluster.machine(id).orElseThrow();
        change.require(
                "N6",
                !joiner.hasStore() || !mustStayOut.contains(joiner.process()),
                "although " + id + " has not restarted since its removal");
        change.expect("add", id);
        cluster.count(formerMembers.contains(id) ? Seen.REJOIN : Seen.JOIN);
    }

    private void checkGrowth(Change change) {
        int seats = seats(change.after);
        int added = seats - seats(change.before);
        change.require("N4", seats % 2 == 1 && added <= 2, "and does not grow to the next odd number");
        change.require("N4", seats <= cluster.template.voters(), "and exceeds its target");
        cluster.count(added == 2 ? Seen.GROWTH_BY_TWO : Seen.GROWTH_BY_ONE);
    }

    /** Lists the roles. A star marks a learner that counts as a voter. */
    static String describe(Membership membership) {
        return "voters " + membership.voters() + (membership.isJoint() ? " from " + membership.outgoingVoters() : "")
                + ", learners "
                + membership.learners().stream()
                        .map(id -> id + (hasSeat(membership, id) ? "*" : ""))
                        .toList();
    }

    private record Change(Term term, Membership before, Membership after) {

        void require(String invariant, boolean holds, String otherwise) {
            if (!holds) {
                throw new Violation(
                        invariant,
                        term.leader.machine + " changes " + describe(before) + " to " + describe(after) + " "
                                + otherwise);
            }
        }

        void expect(String action, NodeId id) {
            term.leader.decisions.expect(action, id);
        }
    }
}
