package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.file.directory.HeaderChecksum;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The header of a record in the shared log; docs/internals/storage-shared.md has the layout.
 *
 * @param synced the log offset that was durable before the record was written
 * @param catalogVersion the catalog version that was durable before the record was written
 */
record WalHeader(WalMark at, long synced, long catalogVersion, int length, int bodyChecksum, WalLabel label) {

    static final int BYTES = 80;
    static final int ALIGNMENT = 8;
    static final int MAGIC = 0x42414c57; // "BALW"
    static final int CHECKSUM_AT = 4;
    static final int CHECKED_FROM = 8;

    static long aligned(long bytes) {
        return (bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    static long recordBytes(int bodyBytes) {
        return BYTES + aligned(bodyBytes);
    }

    /**
     * A checksum salted with the store id, so that another store's record or a client's payload cannot pass for a
     * header.
     */
    static int checksum(long salt, ByteBuffer bytes) {
        return new HeaderChecksum(salt).of(bytes.duplicate());
    }

    /** Overwrites and returns a buffer of {@link #BYTES}. */
    ByteBuffer encode(ByteBuffer out, HeaderChecksum checksum) {
        out.clear().putInt(MAGIC).putInt(0);
        at.encode(out);
        out.putLong(synced).putLong(catalogVersion).putInt(length).putInt(bodyChecksum);
        label.encode(out);
        return out.putInt(CHECKSUM_AT, checksum.of(out.position(CHECKED_FROM))).clear();
    }

    /** The header at the start of these bytes, if it is intact and was written at this offset. */
    static Optional<WalHeader> decode(ByteBuffer bytes, long offset, long storeId) {
        if (bytes.limit() < BYTES || !isCandidate(bytes, 0, offset)) {
            return Optional.empty();
        }
        ByteBuffer in = bytes.slice(CHECKED_FROM, BYTES - CHECKED_FROM);
        if (checksum(storeId, in) != bytes.getInt(CHECKSUM_AT)) {
            return Optional.empty();
        }
        return Optional.of(new WalHeader(
                        WalMark.decode(in), in.getLong(), in.getLong(), in.getInt(), in.getInt(), WalLabel.decode(in)))
                .filter(header -> header.length >= 0);
    }

    static boolean isCandidate(ByteBuffer bytes, int index, long offset) {
        return bytes.getInt(index) == MAGIC && bytes.getLong(index + CHECKED_FROM) == offset;
    }

    /**
     * The mark at which the next record begins. {@code encoded} is this header's encoding, which holds its checksum.
     */
    WalMark next(ByteBuffer encoded) {
        long offset =
                label.kind() == WalLabel.END ? WalMark.offsetOf(at.segment() + 1) : at.offset() + recordBytes(length);
        return new WalMark(offset, at.sequence() + (label.hasEntries() ? 1 : 0), encoded.getInt(CHECKSUM_AT));
    }

    boolean matches(ByteBuffer body) {
        return length == 0 || (label.hasEntries() ? runOf(body).isPresent() : checksum(0, body) == bodyChecksum);
    }

    Optional<EntryRun> runOf(ByteBuffer body) {
        try {
            return Optional.of(EntryRun.decode(body))
                    .filter(run -> run.checksum() == bodyChecksum && label.describes(run));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
