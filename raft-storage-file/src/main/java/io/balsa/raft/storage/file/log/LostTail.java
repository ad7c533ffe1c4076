package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;

/**
 * Determines the last entry that a corrupt log had. It visits the records after the corruption in offset order.
 *
 * <p>The last intact run holds that entry, unless the log was durable beyond the records that could be read. In that
 * case a later run may be lost, and the last entry is unknown.
 */
final class LostTail implements SegmentScan.Visitor {

    private Optional<LogPosition> last = Optional.empty();
    private long knownUpTo; // up to this log offset, it is certain that no run follows "last"
    private long synced;
    private long hardStateVersion;

    /** Creates a visitor for a log that is known to have been durable up to this log offset. */
    LostTail(long synced) {
        this.synced = synced;
    }

    @Override
    public void visit(RecordHeader header, Optional<EntryRun> run) {
        synced = Math.max(synced, header.synced());
        hardStateVersion = Math.max(hardStateVersion, header.hardStateVersion());
        long end = header.offset() + header.recordBytes();
        if (run.isPresent()) {
            last = run.map(EntryRun::lastPosition);
            knownUpTo = end;
        } else if (header.kind() != RecordKind.RUN && header.offset() == knownUpTo) {
            knownUpTo = header.kind() == RecordKind.CONTINUED ? end + SegmentHeader.BYTES : end;
        }
    }

    /** Records that bytes up to this log offset are unreadable. They may have held durable records. */
    void onUnreadableUpTo(long offset) {
        synced = Math.max(synced, offset);
    }

    /** The log's last entry before it was corrupted; empty if unknown. */
    Optional<LogPosition> last() {
        return knownUpTo >= synced ? last : Optional.empty();
    }

    /** The highest hard-state version in the visited records. */
    long hardStateVersion() {
        return hardStateVersion;
    }
}
