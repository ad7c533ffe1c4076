package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.NewFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The repair marker, which records that the store has lost acknowledged entries and how far its log reached. It is
 * durable before the corrupt log is changed, and stays until a leader has replicated the entries again. After the
 * {@linkplain FileStamp stamp}:
 *
 * <pre>
 *  96  u64  index of the last entry before the loss; 2^63-1 if unknown
 * 104  u64  term of that entry, or an upper bound
 * 112  u32  the phase
 * </pre>
 *
 * @param promised the last entry before the loss
 */
public record RepairMarker(LogPosition promised, Phase phase) {
    /** The step that the repair has reached. Entries may be appended only in the {@code WRITABLE} phase. */
    enum Phase {
        WRITABLE,
        TRUNCATING,
        DISCARDING
    }

    private static final List<Phase> PHASE_CODES = List.of(Phase.WRITABLE, Phase.TRUNCATING, Phase.DISCARDING);

    static final int BYTES = 128;

    /**
     * Whether the log is being truncated or discarded. If so, nothing was appended since {@link #promised} was
     * recorded.
     */
    boolean isInProgress() {
        return phase != Phase.WRITABLE;
    }

    /**
     * The position to record if the former end of the log is unknown. It is more up-to-date than every entry of this
     * term.
     */
    static LogPosition unknownEndIn(long term) {
        return new LogPosition(Long.MAX_VALUE, term);
    }

    /**
     * Reads the marker, if there is one.
     *
     * @param currentTerm the store's term, which bounds the loss if the marker is itself corrupt. Such a marker must be
     *     rewritten before the term increases
     */
    static Optional<RepairMarker> read(Disk disk, NodeIdentity identity, long currentTerm) throws IOException {
        if (!disk.list().contains(FileNames.REPAIR_MARKER)) {
            return Optional.empty();
        }
        try (DiskFile file = disk.open(FileNames.REPAIR_MARKER)) {
            ByteBuffer block = BadBlocks.read(file, ByteBuffer.allocate(BYTES), 0);
            return Optional.of(
                    decode(block, identity).orElse(new RepairMarker(unknownEndIn(currentTerm), Phase.TRUNCATING)));
        }
    }

    /** Writes the file; it is durable when this returns. */
    void write(Disk disk, NodeIdentity identity) throws IOException {
        ByteBuffer block = FileStamp.begin(FileStamp.REPAIR_MAGIC, BYTES, identity);
        block.putLong(promised.index()).putLong(promised.term()).putInt(PHASE_CODES.indexOf(phase));
        NewFile.deleteLeftover(disk, FileNames.REPAIR_MARKER);
        NewFile.prepare(disk, FileNames.REPAIR_MARKER, FileStamp.seal(block), BYTES)
                .close();
        NewFile.publish(disk, FileNames.REPAIR_MARKER);
        disk.syncDirectory();
    }

    /** Deletes the marker durably, if there is one. */
    public static void delete(Disk disk) throws IOException {
        if (disk.list().contains(FileNames.REPAIR_MARKER)) {
            disk.delete(FileNames.REPAIR_MARKER);
            disk.syncDirectory();
        }
    }

    private static Optional<RepairMarker> decode(ByteBuffer block, NodeIdentity identity) {
        if (block.limit() != BYTES
                || !FileStamp.isIntact(block, FileStamp.REPAIR_MAGIC)
                || FileStamp.formatOf(block) != FileStamp.FORMAT) {
            return Optional.empty();
        }
        try {
            if (!FileStamp.identityOf(block).equals(identity)) {
                return Optional.empty();
            }
            LogPosition promised = new LogPosition(block.getLong(), block.getLong());
            return Optional.of(block.getInt())
                    .filter(code -> code >= 0 && code < PHASE_CODES.size())
                    .map(code -> new RepairMarker(promised, PHASE_CODES.get(code)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
