package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.file.directory.HeaderChecksum;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The header of a log record.
 *
 * <pre>
 *   0  u32  magic "BALR"
 *   4  u32  CRC32C of the store id (u64) and of bytes 8 to 47: the record's own chain value
 *   8  u32  kind
 *  12  u32  length of the body in bytes, without padding
 *  16  u64  log offset of this record
 *  24  u64  log offset up to which everything was durable before this record was written
 *  32  u64  version of the hard state that was durable before this record was written
 *  40  u32  chain: the chain value of the record before
 *  44  u32  checksum of the body: the first four bytes of the run; 0 if there is no body
 * </pre>
 *
 * <p>The checksum covers the previous record's chain value and the body's checksum, so it identifies the whole log up
 * to this record. It includes the store id, so that another store's bytes are never valid.
 */
public record RecordHeader(
        RecordKind kind, int length, long offset, long synced, long hardStateVersion, int chain, int bodyChecksum) {

    public static final int BYTES = 48;

    /** Records begin at multiples of this. */
    static final int ALIGNMENT = 8;

    static final int MAGIC = 0x42414c52; // "BALR"

    private static final int CRC_AT = 4;
    private static final int CHECKED_FROM = 8;
    private static final int KIND_AT = 8;
    private static final int OFFSET_AT = 16;

    /** The size of the whole record, including padding. */
    long recordBytes() {
        return recordBytes(length);
    }

    /** The size of a whole record with a body of this size. */
    public static long recordBytes(int bodyBytes) {
        return BYTES + ((long) bodyBytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    /** Overwrites and returns a buffer of {@link #BYTES}. */
    ByteBuffer encode(ByteBuffer out, HeaderChecksum checksum) {
        out.clear().putInt(MAGIC).putInt(0);
        out.putInt(kind.code()).putInt(length).putLong(offset).putLong(synced).putLong(hardStateVersion);
        out.putInt(chain).putInt(bodyChecksum);
        return out.putInt(CRC_AT, checksum.of(out.position(CHECKED_FROM))).clear();
    }

    /** The chain value in an encoded header. */
    static int chainValueOf(ByteBuffer encoded) {
        return encoded.getInt(CRC_AT);
    }

    /**
     * Decodes the header at {@code at}, if it is intact, belongs to this store and was written at this offset.
     *
     * @param offset the log offset that corresponds to {@code at}
     */
    static Optional<RecordHeader> decode(ByteBuffer in, int at, long offset, long storeId) {
        // Do the cheap checks first, because a reused file is full of stale records with other offsets.
        if (in.limit() - at < BYTES || in.getInt(at) != MAGIC || in.getLong(at + OFFSET_AT) != offset) {
            return Optional.empty();
        }
        if (in.getInt(at + CRC_AT) != crcOf(in, at, storeId)) {
            return Optional.empty();
        }
        return RecordKind.ofCode(in.getInt(at + KIND_AT))
                .map(kind -> new RecordHeader(
                        kind,
                        lengthAt(in, at),
                        offset,
                        in.getLong(at + 24),
                        in.getLong(at + 32),
                        in.getInt(at + 40),
                        in.getInt(at + 44)))
                .filter(RecordHeader::isConsistent);
    }

    /** The body length in the header at {@code at}, unverified. */
    static int lengthAt(ByteBuffer in, int at) {
        return in.getInt(at + 12);
    }

    /** Whether these bytes start like a header for this log offset, even a torn one. */
    static boolean hasMagicAndOffset(ByteBuffer in, long offset) {
        return in.limit() >= BYTES && in.getInt(0) == MAGIC && in.getLong(OFFSET_AT) == offset;
    }

    private boolean isConsistent() {
        return length >= 0 && (length > 0) == (kind == RecordKind.RUN) && synced >= 0 && synced <= offset;
    }

    private static int crcOf(ByteBuffer in, int at, long storeId) {
        return new HeaderChecksum(storeId).of(in.slice(at + CHECKED_FROM, BYTES - CHECKED_FROM));
    }

    /** Decodes this record's body; empty if it is corrupt or does not match this header. */
    Optional<EntryRun> runOf(ByteBuffer body) {
        try {
            return Optional.of(EntryRun.decode(body)).filter(run -> run.checksum() == bodyChecksum);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
