package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.Corruption;

/**
 * The location of a run in the shared log.
 *
 * @param count the number of the record's entries that have not been truncated
 * @param length the size of the record's body in bytes; 0 if the body is known to be corrupt
 */
record WalRun(long first, int count, long term, boolean membership, long offset, int length) {

    static WalRun of(WalLabel label, long offset, int length) {
        return new WalRun(label.first(), label.count(), label.term(), label.membership(), offset, length);
    }

    long last() {
        return first + count - 1;
    }

    LogPosition lastPosition() {
        return new LogPosition(last(), term);
    }

    int segment() {
        return WalMark.segmentOf(offset);
    }

    /** The size of the record, plus the copy of its label in a summary. */
    long diskBytes() {
        return WalHeader.recordBytes(length) + WalLabel.BYTES;
    }

    WalRun before(long index) {
        return index > last() ? this : new WalRun(first, (int) (index - first), term, membership, offset, length);
    }

    WalLabel movedLabel(int group, int epoch) {
        return new WalLabel(WalLabel.MOVED, group, epoch, first, count, term, membership);
    }

    CorruptionException corruption(Disk disk, int group) {
        return Corruption.of(
                disk,
                SharedNames.segment(segment()),
                WalMark.positionOf(offset),
                first,
                "a log record of group " + group + " is corrupt or missing");
    }
}
