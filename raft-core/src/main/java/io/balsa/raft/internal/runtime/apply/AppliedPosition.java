package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.runtime.state.SavedState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;

/**
 * The last applied entry and the membership at that entry, which label a snapshot. A later membership must not be used:
 * it may still be truncated. Owned by the apply thread.
 */
public final class AppliedPosition {

    private static final long BYTES_PER_MARK = 1 << 20;

    private final Membership initial;
    private final boolean knowsInitial;
    private long index;
    private long term;
    private Membership membership;
    private long membershipIndex;
    private boolean knowsMembership;
    private long entries;
    private long bytes;
    private long applyNanos;
    private long markedBytes;
    private AppliedMarks marks = AppliedMarks.START;

    /** @param knowsInitial false on a joining node, which does not know the initial membership */
    public AppliedPosition(Membership initial, boolean knowsInitial) {
        this.initial = initial;
        this.knowsInitial = knowsInitial;
        membership = initial;
        knowsMembership = knowsInitial;
    }

    /** The state machine was cleared. */
    void reset() {
        index = 0;
        term = 0;
        membership = initial;
        membershipIndex = 0;
        knowsMembership = knowsInitial;
    }

    long index() {
        return index;
    }

    LogPosition last() {
        return new LogPosition(index, term);
    }

    Membership membership() {
        return membership;
    }

    long membershipIndex() {
        return membershipIndex;
    }

    boolean knowsMembership() {
        return knowsMembership;
    }

    /** How many entries were applied after the snapshot that the node started with. */
    long entries() {
        return entries;
    }

    /** The approximate size of the entries that {@link #entries} counts. */
    long bytes() {
        return bytes;
    }

    /** How long the state machine took for the entries that this process has applied. */
    long applyNanos() {
        return applyNanos;
    }

    void addApplyNanos(long nanos) {
        applyNanos += nanos;
        if (bytes - markedBytes >= BYTES_PER_MARK) {
            markedBytes = bytes;
            marks = marks();
        }
    }

    /** Readings of the totals up to now. */
    AppliedMarks marks() {
        return marks.with(new AppliedMarks.Mark(entries, bytes, applyNanos));
    }

    /** The entries of a run up to this index are applied. */
    void advance(EntryRun run, long lastIndex) {
        long count = lastIndex - index;
        if (run.kind() == EntryKind.MEMBERSHIP) {
            membership = Membership.decode(run.copyOfPayload(lastIndex));
            membershipIndex = lastIndex;
            knowsMembership = true;
        }
        term = run.term();
        entries += count;
        bytes += run.sizeBytes() * count / run.count();
        index = lastIndex;
    }

    int meanEntryBytes() {
        return (int) (bytes / Math.max(1, entries));
    }

    /** Skips to a database's position. The skipped entries count towards the next snapshot, as replayed ones would. */
    void resume(SavedState saved) {
        if (saved.replica().membershipIndex() > 0) {
            membership = saved.replica().membership();
            membershipIndex = saved.replica().membershipIndex();
            knowsMembership = true;
        }
        entries = saved.last().index() - index;
        bytes = entries * saved.progress().meanEntryBytes();
        markedBytes = 0;
        marks = AppliedMarks.START;
        term = saved.last().term();
        index = saved.last().index();
    }

    /** The state machine was restored from this snapshot. */
    void jump(SnapshotInfo snapshot) {
        term = snapshot.last().term();
        membership = snapshot.membership();
        membershipIndex = snapshot.membershipIndex();
        knowsMembership = true;
        index = snapshot.index();
    }
}
