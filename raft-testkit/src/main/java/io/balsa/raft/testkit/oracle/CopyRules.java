package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks a group with a witness against its disks (X1, X3, X4, X5). The run says which stores belong to witnesses, so no rule reads a role
 * from a store id.
 *
 * <p>A store <i>supplies</i> an entry if it can give that entry to a full replica: a full replica from its log or its snapshot, and a
 * witness only from its log. The entries that a witness still has are safe by Raft's own rules, so the rules here ask only about the last
 * entry that it has dropped.
 */
final class CopyRules {

    private final CommittedLog committedLog;
    private final Function<NodeId, ServerView> views;
    private long lostIndex; // a disk that was wiped, corrupted or rolled back had entries up to here

    CopyRules(CommittedLog committedLog, Function<NodeId, ServerView> views) {
        this.committedLog = committedLog;
        this.views = views;
    }

    /** The store is about to lose entries. It may have been one of their two copies, so X1 excuses those entries, and no later ones. */
    void onLoss(StoreView store) {
        lostIndex = Math.max(lostIndex, store.last());
    }

    /** @param ledBefore whether the server was the leader of the Ready's term before it */
    void onReady(ServerView view, Ready ready, boolean ledBefore) {
        for (EntryRun run : ready.entries()) {
            if (run.term() == view.ledTerm && (ledBefore || view.leads(run.term()))) {
                checkAppended(view, run);
            }
        }
        requireCopies(committed());
        LoggedMemberships.Entry latest = view.log.memberships().latest();
        if (view.leads(ready.term())
                && ready.term() >= committedLog.lastCommitTerm()
                && latest.index() > committedLog.size()) {
            requireCopies(latest.membership());
        }
    }

    private void checkAppended(ServerView leader, EntryRun run) {
        boolean isAllowed = run.kind() == EntryKind.MEMBERSHIP || run.kind() == EntryKind.NO_OP;
        if (leader.store().isWitness && (!isAllowed || run.firstIndex() == 1)) {
            throw new Violation("X3", "the witness " + leader.id + " appends " + run);
        }
        if (run.kind() == EntryKind.MEMBERSHIP) {
            Membership before =
                    leader.log.memberships().asOf(run.firstIndex() - 1).membership();
            Membership after = leader.log.memberships().asOf(run.lastIndex()).membership();
            List<NodeId> witnesses = witnessesOf(after);
            if (witnesses.size() > 1 && !before.voters().containsAll(witnesses)) {
                throw new Violation("X4", leader.id + " makes a second witness a voter: " + witnesses);
            }
        }
    }

    /** Two initial witnesses are outside the design, until a leader has demoted one of them. */
    private void requireCopies(Membership membership) {
        if (witnessesOf(membership).size() > 1) {
            return;
        }
        for (NodeId id : votersOf(membership).toList()) {
            StoreView store = storeOf(membership, id);
            long index = store.droppedIndex();
            if (store.isWitness
                    && index > lostIndex
                    && Quorums.isQuorum(
                            membership, voter -> lacks(membership, voter, index, committedLog.hashAt(index)))) {
                throw new Violation(
                        "X1",
                        "the witness " + id + " has dropped entry " + index + ", which a quorum of " + membership
                                + " cannot supply");
            }
        }
    }

    /**
     * A leader lets a witness drop the entries up to this index.
     *
     * @param commitIndex the leader's, which may have risen since its last Ready; the next Ready checks it (S7)
     * @param followers what they have last reported to the leader
     */
    void onFloor(ServerView leader, long index, long commitIndex, List<PeerProgress> followers) {
        if (index > commitIndex || index > leader.log.last()) {
            throw new Violation("X5", leader.id + " grants the floor " + index + ", which is not committed");
        }
        Membership membership = leader.electorate().membership();
        boolean witnessIsShort = followers.stream()
                .anyMatch(peer -> peer.readiness() == Readiness.DISK_FULL
                        && views.apply(peer.id()).store().isWitness);
        Predicate<NodeId> isCopy =
                id -> !storeOf(membership, id).isWitness && !lacks(membership, id, index, leader.log.hashAt(index));
        if (witnessIsShort && Quorums.isQuorum(membership, isCopy)) {
            return;
        }
        for (NodeId id : votersOf(membership).toList()) {
            boolean counts = !storeOf(membership, id).isWitness && index > lostIndex;
            if (counts && lacks(membership, id, index, leader.log.hashAt(index))) {
                throw new Violation("X5", leader.id + " grants the floor " + index + ", which " + id + " lacks");
            }
        }
    }

    /** Whether these servers include a full voter with everything that the witnesses among them have dropped. */
    boolean canSupply(Predicate<NodeId> included) {
        List<StoreView> stores = votersOf(committed())
                .filter(included)
                .map(id -> views.apply(id).store())
                .toList();
        long index = stores.stream()
                .filter(store -> store.isWitness)
                .mapToLong(StoreView::droppedIndex)
                .max()
                .orElse(0);
        return stores.stream().anyMatch(store -> !store.isWitness && store.holds(index, committedLog.hashAt(index)));
    }

    /** The incoming voters that are witnesses. */
    List<NodeId> witnessesOf(Membership membership) {
        return membership.voters().stream()
                .filter(id -> storeOf(membership, id).isWitness)
                .toList();
    }

    /** Whether this voter cannot supply the entry, although it still has the disk that the membership names. */
    private boolean lacks(Membership membership, NodeId id, long index, long hash) {
        StoreView store = storeOf(membership, id);
        return store.equals(views.apply(id).store())
                && (!store.holds(index, hash) || (store.isWitness && store.droppedIndex() >= index));
    }

    private Membership committed() {
        return committedLog.membershipAsOf(committedLog.size()).membership();
    }

    private StoreView storeOf(Membership membership, NodeId id) {
        ServerView view = views.apply(id);
        return Objects.requireNonNullElse(view.storeWithId(membership.storeOf(id)), view.store());
    }

    private static Stream<NodeId> votersOf(Membership membership) {
        return membership.members().keySet().stream().filter(membership::isVoter);
    }
}
