package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;

/** Checks which memberships may follow one another in a log, and which roles they allow a server (chapter 4). */
final class MembershipRules {

    private MembershipRules() {}

    /** The membership in effect is the latest in the log (M1). */
    static void requireLatest(ServerView view, CoreState core) {
        LoggedMemberships.Entry latest = view.log.memberships().latest();
        boolean same = view.isAlreadyChecked(core.membership(), latest.membership())
                || core.membership().equals(latest.membership());
        if (core.membershipIndex() != latest.index() || !same) {
            throw new Violation(
                    "M1",
                    view.id + " uses the membership at " + core.membershipIndex() + ", " + core.membership()
                            + "; the latest in its log is at " + latest.index() + ", " + latest.membership());
        }
    }

    /** Checks the memberships that a Ready appends. */
    static void onAppended(ServerView view, Ready ready, boolean asLeader) {
        for (EntryRun run : ready.entries()) {
            if (run.kind() == EntryKind.MEMBERSHIP) {
                for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                    LoggedMemberships.Entry before = view.log.memberships().asOf(index - 1);
                    LoggedMemberships.Entry after = view.log.memberships().asOf(index);
                    // A joining node starts with only a few members' addresses, not with a real membership.
                    boolean knowsPrevious =
                            before.index() > 0 || before.membership().contains(view.id);
                    if (knowsPrevious && !view.isForced(index)) {
                        requireOverlap(view, before.membership(), after);
                    }
                    if (asLeader && run.term() == ready.term()) {
                        requirePreviousCommitted(view, ready, before, index);
                    }
                }
            }
        }
    }

    /**
     * A leader changes the membership only after committing the previous one and an entry of its own term (M2). It
     * leaves the joint phase only after committing the joint membership (M4).
     */
    private static void requirePreviousCommitted(
            ServerView view, Ready ready, LoggedMemberships.Entry before, long index) {
        if (before.index() > ready.commitIndex()) {
            throw new Violation(
                    before.membership().isJoint() ? "M4" : "M2",
                    view.id + " appends a membership at " + index + " while the one at " + before.index()
                            + " is not committed");
        }
        if (view.log.termAt(ready.commitIndex()) != ready.term()) {
            throw new Violation(
                    "M2",
                    view.id + " appends a membership at " + index + " before anything of its term, " + ready.term()
                            + ", is committed");
        }
    }

    /**
     * The quorums of consecutive memberships must intersect (M3): at most one voter changes, or there is a joint phase
     * (M4).
     */
    private static void requireOverlap(ServerView view, Membership before, LoggedMemberships.Entry entry) {
        Membership after = entry.membership();
        boolean isValidJointStep;
        if (before.isJoint()) {
            isValidJointStep = !after.isJoint()
                    && after.voters().equals(before.voters())
                    && after.learners().equals(before.learners());
        } else {
            isValidJointStep = !after.isJoint() || after.outgoingVoters().equals(before.voters());
        }
        if (!isValidJointStep) {
            throw new Violation("M4", view.id + " changes " + before + " to " + after + " at index " + entry.index());
        }
        boolean joint = before.isJoint() || after.isJoint();
        boolean overlap = joint
                ? keepsStoreIds(before, after)
                : doMajoritiesIntersect(
                        before.voters().size(), after.voters().size(), countCommonVoters(before, after));
        if (!overlap) {
            throw new Violation(
                    "M3",
                    view.id + " changes " + before + " to " + after + " at index " + entry.index()
                            + ": the two allow disjoint quorums");
        }
    }

    /**
     * Whether every server that votes in both memberships keeps its store id. A server with a new store counts as a
     * different voter, and without a recorded id any store could vote in the server's name.
     */
    private static boolean keepsStoreIds(Membership before, Membership after) {
        for (NodeId id : before.members().keySet()) {
            long store = before.storeOf(id);
            if (before.isVoter(id) && after.isVoter(id) && store != 0 && after.storeOf(id) != store) {
                return false;
            }
        }
        return true;
    }

    private static int countCommonVoters(Membership before, Membership after) {
        int common = 0;
        for (NodeId id : before.voters()) {
            common += after.voters().contains(id) && hasSameStore(before, after, id) ? 1 : 0;
        }
        return common;
    }

    private static boolean hasSameStore(Membership before, Membership after, NodeId id) {
        long store = before.storeOf(id);
        return store == 0 || after.storeOf(id) == 0 || store == after.storeOf(id);
    }

    /** Whether any majority of one voter set must intersect any majority of the other. */
    static boolean doMajoritiesIntersect(int sizeOfOne, int sizeOfOther, int common) {
        return Math.max(0, sizeOfOne / 2 + 1 - (sizeOfOne - common))
                        + Math.max(0, sizeOfOther / 2 + 1 - (sizeOfOther - common))
                > common;
    }

    /**
     * Checks that a learner (M5) or a non-member (M6) does not campaign. Also checks that a removed or demoted leader
     * leads only until that change is committed (M6).
     */
    static void checkRole(ServerView view, Ready ready, boolean wasVoter, boolean isNewRole) {
        Membership latest = view.log.memberships().latest().membership();
        boolean campaigns = ready.role() == RaftRole.CANDIDATE || ready.role() == RaftRole.PRE_CANDIDATE;
        view.mayCampaign = wasVoter || view.considersItselfVoter();
        if (campaigns && isNewRole && !view.mayCampaign) {
            throw new Violation(
                    latest.contains(view.id) ? "M5" : "M6", view.id + " has no vote and is " + ready.role());
        }
        if (ready.role() == RaftRole.CANDIDATE && view.mayCampaign) {
            view.campaignedTerm = ready.term();
        }
        boolean isNoLongerVoter =
                !latest.isVoter(view.id) && view.log.memberships().latest().index() <= ready.commitIndex();
        if (ready.role() == RaftRole.LEADER && isNoLongerVoter) {
            throw new Violation("M6", view.id + " leads although the committed membership gives it no vote");
        }
    }

    /** Whether this Ready reports a change of role. */
    static boolean isNewRole(ServerView view, Ready ready) {
        if (ready.role() != view.role) {
            return true;
        }
        for (CoreEvent coreEvent : ready.coreEvents()) {
            if (coreEvent instanceof CoreEvent.RoleChanged) {
                return true;
            }
        }
        return false;
    }
}
