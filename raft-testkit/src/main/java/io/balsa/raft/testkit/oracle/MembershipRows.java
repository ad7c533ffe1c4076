package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.ArrayList;
import java.util.List;

/** The memberships in a log, in order. The first is the one in effect at the log's start, and is never dropped. */
public final class MembershipRows {

    /**
     * A membership and its log index.
     *
     * @param index 0 for the initial membership
     */
    public record Row(long index, Membership membership) {

        /** The membership recorded in a snapshot. */
        public static Row of(SnapshotInfo snapshot) {
            return new Row(snapshot.membershipIndex(), snapshot.membership());
        }
    }

    private final List<Row> rows = new ArrayList<>();

    /** Starts with only the initial membership. */
    public MembershipRows(Membership initialMembership) {
        rows.add(new Row(0, initialMembership));
    }

    /** Replaces all rows with this one. */
    public void resetTo(Row first) {
        rows.clear();
        rows.add(first);
    }

    /** The membership in effect (section 4.1). */
    public Row latest() {
        return rows.get(rows.size() - 1);
    }

    /** The latest membership at or before this index. */
    public Row asOf(long index) {
        int row = rows.size() - 1;
        while (row > 0 && rows.get(row).index > index) {
            row--;
        }
        return rows.get(row);
    }

    /** The index of the first membership after this index; {@link Long#MAX_VALUE} if there is none. */
    public long nextAfter(long index) {
        long next = Long.MAX_VALUE;
        for (int row = rows.size() - 1; row >= 0 && rows.get(row).index > index; row--) {
            next = rows.get(row).index;
        }
        return next;
    }

    /** Adds the memberships in a run of entries, if any. */
    public void append(EntryRun run) {
        if (run.kind() == EntryKind.MEMBERSHIP) {
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                if (index > rows.get(0).index) {
                    rows.add(new Row(index, Membership.decode(run.copyOfPayload(index))));
                }
            }
        }
    }

    /** Adds a row with a higher index than all others. */
    public void add(Row row) {
        rows.add(row);
    }

    /** Drops the rows from this index on. */
    public void truncateFrom(long index) {
        while (rows.size() > 1 && latest().index >= index) {
            rows.remove(rows.size() - 1);
        }
    }

    /** Copies another log's rows after {@code after} and up to {@code last}. */
    void extend(MembershipRows other, long after, long last) {
        for (long index = other.nextAfter(after); index <= last; index = other.nextAfter(index)) {
            rows.add(other.asOf(index));
        }
    }

    void copyFrom(MembershipRows other) {
        rows.clear();
        rows.addAll(other.rows);
    }
}
