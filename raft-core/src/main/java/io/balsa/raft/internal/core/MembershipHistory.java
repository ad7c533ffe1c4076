package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;

/**
 * The memberships in the log. "A server always uses the latest configuration in its log, regardless of whether the
 * entry is committed" (section 4.1), so truncation restores the previous one. After compaction, the history starts with
 * the snapshot's membership (section 5.1).
 */
final class MembershipHistory {

    /** A membership and its log index. */
    record IndexedMembership(long index, Membership membership) {}

    private final List<IndexedMembership> memberships =
            new ArrayList<>(2); // the first is committed, and is never dropped
    private final List<NodeId> formerMembers = new ArrayList<>(); // only in dropped memberships; oldest first

    private Membership latest; // the last membership, cached because every step reads it
    private long latestIndex;

    MembershipHistory(StoredState stored) {
        memberships.add(stored.snapshot()
                .map(MembershipHistory::membershipOf)
                .orElse(new IndexedMembership(0, stored.initialMembership())));
        for (LogEntry entry : stored.memberships()) {
            if (entry.index() > memberships.getFirst().index) {
                memberships.add(new IndexedMembership(entry.index(), Membership.decode(entry.data())));
            }
        }
        rememberFormer(stored.initialMembership(), memberships.getFirst().membership);
        copyLatest();
    }

    private static IndexedMembership membershipOf(SnapshotInfo snapshot) {
        return new IndexedMembership(snapshot.membershipIndex(), snapshot.membership());
    }

    Membership latest() {
        return latest;
    }

    long latestIndex() {
        return latestIndex;
    }

    private void copyLatest() {
        latest = memberships.getLast().membership;
        latestIndex = memberships.getLast().index;
    }

    /** The latest membership at or below this index. */
    IndexedMembership asOf(long index) {
        int slot = memberships.size() - 1;
        while (slot > 0 && memberships.get(slot).index > index) {
            slot--;
        }
        return memberships.get(slot);
    }

    /** Whether {@code id} is the only voter in every retained membership. */
    boolean neverHadAnotherVoter(NodeId id) {
        return memberships.stream()
                .map(IndexedMembership::membership)
                .allMatch(membership -> !membership.isJoint()
                        && membership.isVoter(id)
                        && membership.voters().size() == 1);
    }

    void append(EntryRun run) {
        if (run.kind() == EntryKind.MEMBERSHIP) {
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                memberships.add(new IndexedMembership(index, Membership.decode(run.copyOfPayload(index))));
                copyLatest();
            }
        }
    }

    void truncateFrom(long index) {
        while (memberships.size() > 1 && latestIndex() >= index) {
            memberships.removeLast();
            copyLatest();
        }
    }

    /** Drops all but the latest of the memberships at or below this committed index. */
    void compactTo(long index) {
        while (memberships.size() > 1 && memberships.get(1).index <= index) {
            rememberFormer(memberships.remove(0).membership, memberships.get(0).membership);
        }
    }

    /** Replaces the history, including uncommitted memberships, with the membership of an installed snapshot. */
    void resetTo(SnapshotInfo snapshot) {
        memberships.forEach(logged -> rememberFormer(logged.membership, snapshot.membership()));
        memberships.clear();
        memberships.add(membershipOf(snapshot));
        copyLatest();
    }

    /** The retained memberships, oldest first. */
    List<Membership> retained() {
        return memberships.stream().map(IndexedMembership::membership).toList();
    }

    boolean wasMember(NodeId id) {
        return formerMembers.contains(id) || memberships.stream().anyMatch(logged -> logged.membership.contains(id));
    }

    private void rememberFormer(Membership dropped, Membership kept) {
        for (NodeId id : dropped.members().keySet()) {
            if (!kept.contains(id) && !formerMembers.contains(id)) {
                formerMembers.add(id);
            }
        }
        formerMembers
                .subList(0, Math.max(0, formerMembers.size() - Membership.MAX_MEMBERS))
                .clear();
    }
}
