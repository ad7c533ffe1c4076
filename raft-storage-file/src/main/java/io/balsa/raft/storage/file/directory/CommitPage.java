package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * One page of the {@link CommitFile}, with the records of up to 92 groups. The file holds two copies of it: first the one with an even
 * version, then the one with an odd version. Not thread-safe.
 *
 * <pre>
 *  0  u32  magic
 *  4  u32  CRC32C of the directory's store id and the rest of the page
 *  8  u32  page number
 * 12  u32  number of records
 * 16  u64  version
 * 24       records: u32 group, u64 its store id, u64 index and term of the committed entry, and of the contradicted end
 * </pre>
 */
final class CommitPage {

    /** A whole block, so that a torn write cannot reach the other copy, and a write replaces an unreadable block. */
    static final int BYTES = 4096;

    private static final int MAGIC = 0x42414c54; // "BALT"
    private static final int CHECKSUM_AT = 4;
    private static final int NUMBER_AT = 8;
    private static final int COUNT_AT = 12;
    private static final int VERSION_AT = 16;
    private static final int RECORDS_AT = 24;
    private static final int RECORD_BYTES = 44;
    static final int MAX_RECORDS = (BYTES - RECORDS_AT) / RECORD_BYTES;

    private final ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    private final int number;
    private long durableVersion;
    private long wantedVersion;

    /** One version of a page, as the file holds it. */
    record Copy(CommitPage page, long version, ByteBuffer bytes) {

        long position() {
            return (2L * page.number + version % 2) * BYTES;
        }
    }

    CommitPage(int number) {
        this.number = number;
        bytes.putInt(0, MAGIC).putInt(NUMBER_AT, number);
    }

    /** Adopts a block from this position of the file, if it is an intact and newer copy. */
    void recover(ByteBuffer block, long position, HeaderChecksum checksum) {
        block.clear(); // a truncated copy is judged with the zeros that the next allocation appends to it
        if (block.getInt(CHECKSUM_AT) == checksum.of(block.position(NUMBER_AT))
                && block.getInt(0) == MAGIC
                && block.getInt(NUMBER_AT) == number
                && Integer.toUnsignedLong(block.getInt(COUNT_AT)) <= MAX_RECORDS
                && block.getLong(VERSION_AT) % 2 == position / BYTES % 2
                && block.getLong(VERSION_AT) > durableVersion) {
            bytes.put(0, block, 0, BYTES);
            durableVersion = block.getLong(VERSION_AT);
        }
    }

    int count() {
        return bytes.getInt(COUNT_AT);
    }

    IntStream groups() {
        return IntStream.range(0, count()).map(this::groupAt);
    }

    private int groupAt(int slot) {
        return bytes.getInt(RECORDS_AT + slot * RECORD_BYTES);
    }

    /** The group's slot, or the first free one. */
    private int slotOf(int group) {
        int slot = 0;
        while (slot < count() && groupAt(slot) != group) {
            slot++;
        }
        return slot;
    }

    CommitRecord get(int group, long storeId) {
        bytes.position(RECORDS_AT + slotOf(group) * RECORD_BYTES + Integer.BYTES);
        return bytes.getLong() == storeId ? new CommitRecord(nextPosition(), nextPosition()) : CommitRecord.NONE;
    }

    private LogPosition nextPosition() {
        long index = bytes.getLong();
        long term = bytes.getLong();
        return index < 0 || term < 0 ? LogPosition.ZERO : new LogPosition(index, term);
    }

    void put(int group, long storeId, CommitRecord record) {
        int slot = slotOf(group);
        LogPosition end = record.contradictedEnd();
        bytes.putInt(COUNT_AT, Math.max(count(), slot + 1));
        bytes.position(RECORDS_AT + slot * RECORD_BYTES).putInt(group).putLong(storeId);
        bytes.putLong(record.committed().index()).putLong(record.committed().term());
        bytes.putLong(end.index()).putLong(end.term());
        // The last encoded version lacks this record, and may be in flight. A contradiction goes into both copies.
        wantedVersion = Math.max(wantedVersion, bytes.getLong(VERSION_AT) + (end.index() > 0 ? 2 : 1));
    }

    boolean isDirty() {
        return durableVersion < wantedVersion;
    }

    long durableVersion() {
        return durableVersion;
    }

    Copy encode(long version, HeaderChecksum checksum) {
        bytes.putLong(VERSION_AT, version).putInt(CHECKSUM_AT, checksum.of(bytes.position(NUMBER_AT)));
        return new Copy(this, version, ByteBuffer.allocate(BYTES).put(0, bytes, 0, BYTES));
    }

    void onSynced(long version) {
        durableVersion = Math.max(durableVersion, version);
    }
}
