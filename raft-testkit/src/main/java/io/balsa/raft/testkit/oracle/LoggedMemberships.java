package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.ArrayList;
import java.util.List;

/** The memberships in a log, in order. The first is the one in effect at the log's start, and is never dropped. */
public final class LoggedMemberships {

    /**
     * A membership and its log index.
     *
     * @param index 0 for the initial membership
     */
    public record Entry(long index, Membership membership) {

        /** The membership recorded in a snapshot. */
        public static Entry of(SnapshotInfo snapshot) {
            return new Entry(snapshot.membershipIndex(), snapshot.membership());
        }
    }

    private final List<Entry> entries = new ArrayList<>();

    /** Starts with only the initial membership. */
    public LoggedMemberships(Membership initialMembership) {
        entries.add(new Entry(0, initialMembership));
    }

    /** Replaces all entries with this one. */
    public void resetTo(Entry first) {
        entries.clear();
        entries.add(first);
    }

    /** The membership in effect (section 4.1). */
    public Entry latest() {
        return entries.getLast();
    }

    /** The latest membership at or before this index. */
    public Entry asOf(long index) {
        int i = entries.size() - 1;
        while (i > 0 && entries.get(i).index > index) {
            i--;
        }
        return entries.get(i);
    }

    /** The index of the first membership after this index; {@link Long#MAX_VALUE} if there is none. */
    public long nextAfter(long index) {
        long next = Long.MAX_VALUE;
        for (int i = entries.size() - 1; i >= 0 && entries.get(i).index > index; i--) {
            next = entries.get(i).index;
        }
        return next;
    }

    /** Adds the memberships in a run of entries, if any. */
    public void append(EntryRun run) {
        if (run.kind() == EntryKind.MEMBERSHIP) {
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                if (index > entries.getFirst().index) {
                    entries.add(new Entry(index, Membership.decode(run.copyOfPayload(index))));
                }
            }
        }
    }

    /** Adds an entry with a higher index than all others. */
    public void add(Entry entry) {
        entries.add(entry);
    }

    /** Drops the entries from this index on. */
    public void truncateFrom(long index) {
        while (entries.size() > 1 && latest().index >= index) {
            entries.removeLast();
        }
    }

    /** Copies another log's entries after {@code after} and up to {@code last}. */
    void extend(LoggedMemberships other, long after, long last) {
        for (long index = other.nextAfter(after); index <= last; index = other.nextAfter(index)) {
            entries.add(other.asOf(index));
        }
    }

    void copyFrom(LoggedMemberships other) {
        entries.clear();
        entries.addAll(other.entries);
    }
}
