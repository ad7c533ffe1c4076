package io.balsa.raft.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A <em>run</em>: consecutive log entries of one term and kind. The leader encodes each batch once, and the same bytes
 * go to its disk and to every follower, which verifies and stores them unchanged.
 *
 * <p>The encoding, all numbers big-endian:
 *
 * <pre>
 *   0  u32  CRC32C of everything that follows
 *   4  u32  length of the whole run in bytes, these eight included
 *   8  u64  index of the first entry
 *  16  u64  term
 *  24  u8   kind ({@link EntryKind#code})
 *  25  u24  number of entries
 *  28  u32  for each entry: where its payload ends, counted from the end of this table
 *   …  the payloads, one after the other
 * </pre>
 *
 * <p>Immutable and thread-safe.
 */
public final class EntryRun {

    /** The size of the header, which precedes the table of payload ends. */
    public static final int HEADER_BYTES = 28;

    /** The most entries a run can have. */
    public static final int MAX_COUNT = (1 << 24) - 1;

    private static final int CHECKSUMMED_FROM = Integer.BYTES;
    /** The offset of the length field in the encoding. */
    public static final int LENGTH_AT = 4;

    private static final int FIRST_INDEX_AT = 8;
    private static final int TERM_AT = 16;
    private static final int KIND_AND_COUNT_AT = 24;

    private final ByteBuffer encoded; // absolute access only: position and limit never change
    private final long firstIndex;
    private final long term;
    private final EntryKind kind;
    private final int count;

    private EntryRun(ByteBuffer encoded) {
        this.encoded = encoded;
        this.firstIndex = encoded.getLong(FIRST_INDEX_AT);
        this.term = encoded.getLong(TERM_AT);
        int kindAndCount = encoded.getInt(KIND_AND_COUNT_AT);
        this.kind = EntryKind.ofCode(kindAndCount >>> 24);
        this.count = kindAndCount & MAX_COUNT;
    }

    /**
     * Encodes these payloads as entries starting at {@code firstIndex}.
     *
     * @param payloads 1 to {@link #MAX_COUNT}; they are copied
     * @throws IllegalArgumentException if an argument is out of range, or the run would reach 2 GiB
     */
    public static EntryRun of(long firstIndex, long term, EntryKind kind, List<byte[]> payloads) {
        if (payloads.isEmpty() || payloads.size() > MAX_COUNT) {
            throw new IllegalArgumentException("a run has 1 to " + MAX_COUNT + " entries, not " + payloads.size());
        }
        if (firstIndex < 1 || term < 1 || firstIndex > Long.MAX_VALUE - payloads.size()) {
            throw new IllegalArgumentException(
                    "index and term begin at 1 and do not overflow: " + firstIndex + "/" + term);
        }
        long size = HEADER_BYTES + (long) Integer.BYTES * payloads.size();
        for (byte[] payload : payloads) {
            size += payload.length;
        }
        if (size > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("a run cannot be " + size + " bytes long");
        }
        ByteBuffer out = ByteBuffer.allocate((int) size);
        out.putInt(0).putInt((int) size).putLong(firstIndex).putLong(term);
        out.putInt(kind.code() << 24 | payloads.size());
        int end = 0;
        for (byte[] payload : payloads) {
            end += payload.length;
            out.putInt(end);
        }
        for (byte[] payload : payloads) {
            out.put(payload);
        }
        out.putInt(0, crcOf(out));
        return new EntryRun(out);
    }

    /** A run of a single entry. */
    public static EntryRun of(LogEntry entry) {
        return of(entry.index(), entry.term(), entry.kind(), List.of(entry.data()));
    }

    /**
     * Verifies and wraps the buffer's remaining bytes. The run takes ownership without copying.
     *
     * @throws IllegalArgumentException if the bytes are truncated or corrupt
     */
    public static EntryRun decode(ByteBuffer bytes) {
        ByteBuffer run = bytes.slice();
        if (run.limit() < HEADER_BYTES || run.getInt(LENGTH_AT) != run.limit()) {
            throw new IllegalArgumentException("invalid or truncated run of entries: " + run.limit() + " bytes");
        }
        if (run.getInt(0) != crcOf(run)) {
            throw new IllegalArgumentException("checksum mismatch in a run of entries");
        }
        // A valid checksum does not rule out a faulty sender, so check every offset before it is used.
        EntryRun decoded = new EntryRun(run);
        decoded.checkLayout();
        return decoded;
    }

    private void checkLayout() {
        boolean valid = firstIndex >= 1
                && term >= 1
                && count >= 1
                && firstIndex <= Long.MAX_VALUE - count
                && payloadsAt() <= encoded.limit()
                && payloadsAt() + endOf(count - 1) == encoded.limit();
        for (int i = 0, end = 0; valid && i < count; i++) {
            int start = end;
            end = endOf(i);
            valid = start <= end;
        }
        if (!valid) {
            throw new IllegalArgumentException("inconsistent run of entries");
        }
    }

    private static int crcOf(ByteBuffer run) {
        CRC32C crc = new CRC32C();
        if (run.hasArray()) {
            crc.update(run.array(), run.arrayOffset() + CHECKSUMMED_FROM, run.limit() - CHECKSUMMED_FROM);
        } else {
            ByteBuffer checked = run.duplicate();
            checked.position(CHECKSUMMED_FROM);
            checked.limit(run.limit());
            crc.update(checked);
        }
        return (int) crc.getValue();
    }

    /** Index of the first entry, 1 or more. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Index of the last entry. */
    public long lastIndex() {
        return firstIndex + count - 1;
    }

    /** The term of all its entries. */
    public long term() {
        return term;
    }

    /** The kind of all its entries. */
    public EntryKind kind() {
        return kind;
    }

    /** The number of entries, 1 or more. */
    public int count() {
        return count;
    }

    /** Position of the last entry. */
    public LogPosition lastPosition() {
        return new LogPosition(lastIndex(), term);
    }

    /** The size of the encoding in bytes. */
    public int sizeBytes() {
        return encoded.limit();
    }

    /** The CRC32C stored in the encoding's first four bytes. */
    public int checksum() {
        return encoded.getInt(0);
    }

    /** A new read-only view of the whole encoding. */
    public ByteBuffer encoded() {
        ByteBuffer view = encoded.asReadOnlyBuffer();
        view.clear();
        return view;
    }

    /** Whether this run has the entry at {@code index}. */
    public boolean contains(long index) {
        return index >= firstIndex && index <= lastIndex();
    }

    /** Payload of the entry at {@code index}, as a read-only view. */
    public ByteBuffer payload(long index) {
        int i = ordinalOf(index);
        return encoded.slice(payloadsAt() + startOf(i), endOf(i) - startOf(i)).asReadOnlyBuffer();
    }

    /**
     * Sets the position and limit of {@code view} to the payload at {@code index}, to iterate without allocating.
     *
     * @param view a buffer that this run's {@link #encoded} returned; its byte order is not changed
     * @return {@code view}
     */
    public ByteBuffer showPayload(long index, ByteBuffer view) {
        int i = ordinalOf(index);
        return view.limit(payloadsAt() + endOf(i)).position(payloadsAt() + startOf(i));
    }

    /** Payload of the entry at {@code index}, as a copy. */
    public byte[] copyOfPayload(long index) {
        int i = ordinalOf(index);
        byte[] copy = new byte[endOf(i) - startOf(i)];
        encoded.get(payloadsAt() + startOf(i), copy);
        return copy;
    }

    /** Length of the payload of the entry at {@code index}, in bytes. */
    public int payloadBytes(long index) {
        int i = ordinalOf(index);
        return endOf(i) - startOf(i);
    }

    /** The entry at {@code index}, copied. */
    public LogEntry entry(long index) {
        return new LogEntry(new LogPosition(index, term), kind, copyOfPayload(index));
    }

    /** All entries, copied. */
    public List<LogEntry> entries() {
        List<LogEntry> entries = new ArrayList<>(count);
        for (long index = firstIndex; index <= lastIndex(); index++) {
            entries.add(entry(index));
        }
        return entries;
    }

    /**
     * The entries {@code from} through {@code to}, inclusive. If that is the whole run, this run is returned without
     * copying.
     */
    public EntryRun slice(long from, long to) {
        if (from == firstIndex && to == lastIndex()) {
            return this;
        }
        if (from > to || !contains(from) || !contains(to)) {
            throw new IndexOutOfBoundsException(from + ".." + to + " is not within " + this);
        }
        List<byte[]> payloads = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            payloads.add(copyOfPayload(index));
        }
        return of(from, term, kind, payloads);
    }

    private int ordinalOf(long index) {
        if (!contains(index)) {
            throw new IndexOutOfBoundsException(index + " is not within " + this);
        }
        return (int) (index - firstIndex);
    }

    private int payloadsAt() {
        return HEADER_BYTES + Integer.BYTES * count;
    }

    private int startOf(int i) {
        return i == 0 ? 0 : endOf(i - 1);
    }

    private int endOf(int i) {
        return encoded.getInt(HEADER_BYTES + Integer.BYTES * i);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EntryRun that && encoded().equals(that.encoded());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(new long[] {firstIndex, term, checksum()});
    }

    @Override
    public String toString() {
        return (count == 1 ? "" + firstIndex : firstIndex + ".." + lastIndex()) + "/" + term + " " + kind + " ("
                + sizeBytes() + " bytes)";
    }
}
