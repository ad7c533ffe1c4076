package io.balsa.raft.core;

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
    record Row(long index, Membership membership) {}

    private final List<Row> rows = new ArrayList<>(); // the first is committed, and is never dropped
    private final List<NodeId> formerMembers = new ArrayList<>(); // members seen only in dropped rows, oldest first

    private Membership latest; // the last row, copied because every step asks for it
    private long latestIndex;

    MembershipHistory(StoredState stored) {
        rows.add(stored.snapshot().map(MembershipHistory::rowOf).orElse(new Row(0, stored.initialMembership())));
        for (LogEntry entry : stored.memberships()) {
            if (entry.index() > rows.get(0).index) {
                rows.add(new Row(entry.index(), Membership.decode(entry.data())));
            }
        }
        rememberFormer(stored.initialMembership(), rows.get(0).membership);
        copyLatest();
    }

    private static Row rowOf(SnapshotInfo snapshot) {
        return new Row(snapshot.membershipIndex(), snapshot.membership());
    }

    Membership latest() {
        return latest;
    }

    long latestIndex() {
        return latestIndex;
    }

    private void copyLatest() {
        latest = rows.get(rows.size() - 1).membership;
        latestIndex = rows.get(rows.size() - 1).index;
    }

    /** The latest membership at or below this index. */
    Row asOf(long index) {
        int row = rows.size() - 1;
        while (row > 0 && rows.get(row).index > index) {
            row--;
        }
        return rows.get(row);
    }

    /** Whether this server is the only voter in every retained membership. */
    boolean neverHadAnotherVoter(NodeId id) {
        return rows.stream()
                .map(Row::membership)
                .allMatch(membership -> !membership.isJoint()
                        && membership.isVoter(id)
                        && membership.voters().size() == 1);
    }

    void append(EntryRun run) {
        if (run.kind() == EntryKind.MEMBERSHIP) {
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                rows.add(new Row(index, Membership.decode(run.copyOfPayload(index))));
                copyLatest();
            }
        }
    }

    void truncateFrom(long index) {
        while (rows.size() > 1 && latestIndex() >= index) {
            rows.remove(rows.size() - 1);
            copyLatest();
        }
    }

    /** Drops all but the latest of the memberships at or below this committed index. */
    void compactTo(long index) {
        while (rows.size() > 1 && rows.get(1).index <= index) {
            rememberFormer(rows.remove(0).membership, rows.get(0).membership);
        }
    }

    /** Replaces the history, including uncommitted memberships, with the membership of an installed snapshot. */
    void resetTo(SnapshotInfo snapshot) {
        rows.forEach(row -> rememberFormer(row.membership, snapshot.membership()));
        rows.clear();
        rows.add(rowOf(snapshot));
        copyLatest();
    }

    boolean wasMember(NodeId id) {
        return formerMembers.contains(id) || rows.stream().anyMatch(row -> row.membership.contains(id));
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
