package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;

/**
 * Describes the contents of a record in the shared log. A run's label is stored twice: in its record's header and in a
 * later summary record. Recovery can therefore tell which group a corrupt record belonged to.
 */
record WalLabel(int kind, int group, int epoch, long first, int count, long term, boolean membership) {

    static final int BYTES = 32;

    /** An appended run. It replaces its group's entries from the run's first index on. */
    static final int RUN = 1;

    /** The collector's copy of a run, which truncates nothing. It has no body if the original was corrupt. */
    static final int MOVED = 2;

    /** The labels of the runs since the previous summary. */
    static final int SUMMARY = 3;

    /** The last record of a segment. */
    static final int END = 4;

    static WalLabel of(int kind) {
        return new WalLabel(
                kind,
                /* group= */ 0,
                /* epoch= */ 0,
                /* first= */ 0,
                /* count= */ 0,
                /* term= */ 0,
                /* membership= */ false);
    }

    static WalLabel of(int group, int epoch, EntryRun run) {
        return new WalLabel(
                RUN, group, epoch, run.firstIndex(), run.count(), run.term(), run.kind() == EntryKind.MEMBERSHIP);
    }

    boolean hasEntries() {
        return kind == RUN || kind == MOVED;
    }

    /** Whether a run can have these indexes and this term. */
    boolean isValidRun() {
        return first >= 1 && term >= 1 && count >= 1 && first <= Long.MAX_VALUE - count;
    }

    /** Whether the run has the labelled entries. */
    boolean describes(EntryRun run) {
        return run.contains(first)
                && run.contains(first + count - 1)
                && run.term() == term
                && membership == (run.kind() == EntryKind.MEMBERSHIP);
    }

    void encode(ByteBuffer out) {
        out.putShort((short) kind)
                .putInt(group)
                .putInt(epoch)
                .putLong(first)
                .putInt(count)
                .putLong(term);
        out.putShort((short) (membership ? 1 : 0));
    }

    static WalLabel decode(ByteBuffer in) {
        return new WalLabel(
                in.getShort(), in.getInt(), in.getInt(), in.getLong(), in.getInt(), in.getLong(), in.getShort() != 0);
    }
}
