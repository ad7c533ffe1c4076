package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;

/**
 * Works out how far a corrupt log reached, from the records beyond the corruption, which it visits in offset order.
 *
 * <p>The last entry is known if an intact run follows the corruption, and nothing unaccounted for after that run is
 * known to have been durable. Otherwise the last run may itself be lost.
 */
final class LostTail implements SegmentScan.Visitor {

    private Optional<LogPosition> last = Optional.empty();
    private long knownUpTo; // no run follows "last" before this log offset
    private long synced;
    private long hardStateVersion;

    /** Starts at the end of the intact prefix, which shows that the log was durable up to this log offset. */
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

    /** Bytes before this log offset are unreadable, so they may have held durable records. */
    void mayReach(long offset) {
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
