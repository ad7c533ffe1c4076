package io.balsa.raft.storage.file.log;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.FileStamp;
import io.balsa.raft.storage.file.directory.NewFile;
import io.balsa.raft.storage.file.io.BadBlocks;
import io.balsa.raft.storage.file.io.Corruption;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Stores term and vote in two slots, each in its own disk block. A write goes to the slot with the older state, so a
 * torn write leaves the newer state intact. After the {@linkplain FileStamp stamp}, a slot holds:
 *
 * <pre>
 *  96  u64  version: starts at 1 and increases with each change of term or vote
 * 104  u64  current term
 * 112  u64  id of the node voted for, 0 if none
 * 120  u64  log offset up to which the log was durable when this was written
 * </pre>
 *
 * <p>Both slots are written when the store is created. Every log record carries the hard-state version that was durable
 * when the record was written, so recovery detects the loss of the newer slot.
 */
final class HardStateFile implements Closeable {

    /** Keeps the slots in separate disk blocks, so that one torn or lost block cannot destroy both. */
    static final int SLOT_DISTANCE = 4096;

    static final int SLOT_BYTES = 128;
    static final int FILE_BYTES = 2 * SLOT_DISTANCE;

    private static final long FIRST_VERSION = 1;

    private static final Comparator<Slot> OLDEST_FIRST =
            Comparator.comparingLong(Slot::version).thenComparingLong(Slot::logSynced);

    private final DiskFile file;
    private final NodeIdentity identity;
    private final boolean slotLost;
    private long logSynced;
    private Slot newest;

    private record Slot(int slotIndex, long version, HardState state, long logSynced) {}

    private HardStateFile(DiskFile file, NodeIdentity identity, List<Slot> slots) {
        this.file = file;
        this.identity = identity;
        this.newest = slots.stream().max(OLDEST_FIRST).orElseThrow();
        this.slotLost = slots.size() < 2;
        this.logSynced = slots.stream().mapToLong(Slot::logSynced).max().orElseThrow();
    }

    /** Writes the file of a new store under its temporary name. */
    static void prepare(Disk disk, NodeIdentity identity, HardState state) throws IOException {
        ByteBuffer contents = ByteBuffer.allocate(FILE_BYTES);
        for (int slotIndex = 0; slotIndex < 2; slotIndex++) {
            contents.put(
                    slotIndex * SLOT_DISTANCE,
                    encode(new Slot(slotIndex, FIRST_VERSION, state, 0), identity),
                    0,
                    SLOT_BYTES);
        }
        NewFile.prepare(disk, FileNames.HARD_STATE, contents, FILE_BYTES).close();
    }

    /** Opens the file and reads the newest state. Writes nothing. */
    static HardStateFile open(Disk disk, NodeIdentity identity) throws IOException {
        DiskFile file = disk.open(FileNames.HARD_STATE);
        boolean opened = false;
        try {
            List<Slot> slots = new ArrayList<>();
            BadBlocks bad = new BadBlocks();
            for (int slotIndex = 0; slotIndex < 2; slotIndex++) {
                long at = (long) slotIndex * SLOT_DISTANCE;
                try {
                    decode(slotIndex, bad.readAll(file, ByteBuffer.allocate(SLOT_BYTES), at), identity)
                            .ifPresent(slots::add);
                } catch (IllegalArgumentException e) { // its checksum is valid, so the slot is not torn
                    throw Corruption.undecodable(disk, FileNames.HARD_STATE, at, e);
                }
                if (!bad.isEmpty()) { // unlike a torn slot, an unreadable one may hold a vote that a peer has received
                    throw Corruption.of(disk, FileNames.HARD_STATE, at, 0, "a term and vote slot cannot be read");
                }
            }
            if (slots.isEmpty()) {
                throw Corruption.of(disk, FileNames.HARD_STATE, 0, 0, "both term and vote slots are corrupt");
            }
            opened = true;
            return new HardStateFile(file, identity, slots);
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    HardState state() {
        return newest.state;
    }

    /** Starts at 1 and increases with each change of term or vote. */
    long version() {
        return newest.version;
    }

    /** Whether only one slot was intact when the file was opened. */
    boolean isSlotLost() {
        return slotLost;
    }

    /** The log offset that the file recorded as durable when it was opened or repaired. */
    long logSynced() {
        return logSynced;
    }

    /**
     * Makes the newest state durable in both slots by rewriting them, even if they look equal. After a failed sync,
     * either slot may have been read from the page cache without being on disk, and the next change could then
     * overwrite the only durable one.
     */
    void repair() throws IOException {
        repair(newest.logSynced);
    }

    /**
     * Like {@link #repair()}, but also records that the log is durable only up to this offset, because the rest is
     * lost.
     */
    void repair(long syncedOffset) throws IOException {
        logSynced = syncedOffset;
        newest = new Slot(newest.slotIndex, newest.version, newest.state, syncedOffset);
        write(newest); // this slot first, because the other may hold the only durable copy
        replaceOlder(newest.version, newest.state, syncedOffset);
    }

    /** Writes term and vote; they are durable when this returns. */
    void write(HardState state, long syncedOffset) throws IOException {
        replaceOlder(newest.version + 1, state, syncedOffset);
    }

    /**
     * Copies term and vote to the older slot, together with the end of the log, so that recovery detects a truncated
     * log.
     */
    void recordLogEndOnClose(long syncedOffset) throws IOException {
        replaceOlder(newest.version, newest.state, syncedOffset);
    }

    private void replaceOlder(long version, HardState state, long syncedOffset) throws IOException {
        Slot slot = new Slot(1 - newest.slotIndex, version, state, syncedOffset);
        write(slot);
        newest = slot;
    }

    private void write(Slot slot) throws IOException {
        file.writeAll(encode(slot, identity), (long) slot.slotIndex * SLOT_DISTANCE);
        file.force();
    }

    private static ByteBuffer encode(Slot slot, NodeIdentity identity) {
        ByteBuffer block = FileStamp.begin(FileStamp.HARD_STATE_MAGIC, SLOT_BYTES, identity);
        block.putLong(slot.version).putLong(slot.state.currentTerm());
        block.putLong(slot.state.votedFor().map(NodeId::value).orElse(0L)).putLong(slot.logSynced);
        return FileStamp.seal(block);
    }

    private static Optional<Slot> decode(int slotIndex, ByteBuffer block, NodeIdentity identity) {
        if (block.limit() != SLOT_BYTES
                || !FileStamp.isIntact(block, FileStamp.HARD_STATE_MAGIC)
                || FileStamp.formatOf(block) != FileStamp.FORMAT
                || !FileStamp.identityOf(block).equals(identity)) {
            return Optional.empty();
        }
        long version = FileStamp.requireValidVersion(block.getLong());
        long term = block.getLong();
        long vote = block.getLong();
        HardState state = new HardState(term, vote == 0 ? Optional.empty() : Optional.of(NodeId.of(vote)));
        return Optional.of(new Slot(slotIndex, version, state, block.getLong()));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
