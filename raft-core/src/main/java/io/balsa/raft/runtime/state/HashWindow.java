package io.balsa.raft.runtime.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.OptionalLong;

/**
 * The rolling hashes of the entries that a server applied in the last two checkpoint intervals. When reports for a
 * checkpoint disagree, the server can thus supply every hash since the previous checkpoint. The window grows to at most
 * two intervals of 8-byte hashes.
 *
 * <p>Its snapshot section is big-endian: version {@value #VERSION} (u8), the last entry's index (u64) and hash (u64),
 * the number of hashes (u32), and the hashes (u64 each), oldest first.
 *
 * <p>A server restored from a snapshot without that section cannot compute its hashes. It reports no hash, and is not
 * treated as diverged. Not thread-safe.
 */
public final class HashWindow {

    /** Version of the format. */
    static final int VERSION = 1;

    private static final int INITIAL_CAPACITY = 16;

    private final int interval;
    private long[] ring; // indexed by log index modulo length; grows to two intervals
    private final boolean isKnown;
    private long lastIndex;
    private long lastHash;
    private int lastSlot; // the last index's slot, cached to avoid a division per entry
    private int sinceCheckpoint; // the last index modulo the interval
    private int count;

    private HashWindow(int interval, long lastIndex, long lastHash, boolean isKnown) {
        checkInterval(interval);
        this.interval = interval;
        this.ring = new long[Math.min(INITIAL_CAPACITY, 2 * interval)];
        this.sinceCheckpoint = (int) (lastIndex % interval);
        this.lastIndex = lastIndex;
        this.lastHash = lastHash;
        this.lastSlot = slotOf(lastIndex);
        this.isKnown = isKnown;
    }

    private HashWindow(HashWindow other) {
        this.interval = other.interval;
        this.ring = other.ring.clone();
        this.isKnown = other.isKnown;
        this.lastIndex = other.lastIndex;
        this.lastHash = other.lastHash;
        this.lastSlot = other.lastSlot;
        this.sinceCheckpoint = other.sinceCheckpoint;
        this.count = other.count;
    }

    private static void checkInterval(int interval) {
        if (interval < 1 || interval > HashSpan.MAX_COUNT / 2) {
            throw new IllegalArgumentException(
                    "an interval has 1 to " + HashSpan.MAX_COUNT / 2 + " entries, not " + interval);
        }
    }

    /** The window of a server that has applied nothing yet. */
    public static HashWindow atStart(int interval) {
        return new HashWindow(interval, 0, RollingHash.START, /* isKnown= */ true);
    }

    /** The window of a server restored from a snapshot that ends at {@code index} and has no hashes. */
    public static HashWindow unknownAfter(long index, int interval) {
        return new HashWindow(interval, index, 0, /* isKnown= */ false);
    }

    /** The window of a server that resumes after the entry at {@code index}, and knows only that entry's hash. */
    public static HashWindow resumedAfter(long index, long hash, int interval) {
        HashWindow window = new HashWindow(interval, index, hash, /* isKnown= */ true);
        window.ring[window.lastSlot] = hash;
        window.count = 1;
        return window;
    }

    /** Adds the hash of the next entry: see {@link RollingHash#next}. */
    public void add(long index, int kind, ByteBuffer payload, byte[] result) {
        if (index != lastIndex + 1) {
            throw new IllegalArgumentException("entry " + index + " does not follow entry " + lastIndex);
        }
        if (count == ring.length) {
            growTo(2 * count);
        }
        lastIndex = index;
        sinceCheckpoint = sinceCheckpoint + 1 == interval ? 0 : sinceCheckpoint + 1;
        lastSlot = lastSlot + 1 == ring.length ? 0 : lastSlot + 1;
        if (isKnown) {
            lastHash = RollingHash.next(lastHash, index, kind, payload, result);
            ring[lastSlot] = lastHash;
            count = Math.min(count + 1, ring.length);
        }
    }

    private void growTo(int wanted) {
        int capacity = Math.min(wanted, 2 * interval);
        if (capacity <= ring.length) {
            return;
        }
        long[] grown = new long[capacity];
        for (long index = lastIndex - count + 1; index <= lastIndex; index++) {
            grown[(int) (index % capacity)] = ring[slotOf(index)];
        }
        ring = grown;
        lastSlot = slotOf(lastIndex);
    }

    private int slotOf(long index) {
        return (int) (index % ring.length);
    }

    /** Whether the last index is a checkpoint. */
    public boolean isAtCheckpoint() {
        return lastIndex > 0 && sinceCheckpoint == 0;
    }

    /** The last entry that was applied; 0 at first. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The hash up to and including the last entry; empty if that is not known. */
    public OptionalLong lastHash() {
        return isKnown ? OptionalLong.of(lastHash) : OptionalLong.empty();
    }

    /** The hash up to and including the entry at {@code index}; empty if unknown or outside the window. */
    public OptionalLong hashAt(long index) {
        boolean inWindow = index <= lastIndex && index > lastIndex - count;
        return inWindow ? OptionalLong.of(ring[slotOf(index)]) : OptionalLong.empty();
    }

    /** A copy of the window's hashes, which cover at most two intervals. */
    public HashSpan span() {
        long first = lastIndex - count + 1;
        long[] hashes = new long[count];
        int slot = slotOf(first);
        int beforeWrap = Math.min(count, ring.length - slot);
        LongBuffer.wrap(hashes).put(ring, slot, beforeWrap).put(ring, 0, count - beforeWrap);
        return HashSpan.owning(first, hashes);
    }

    /** A copy that another thread can write while this window advances. */
    public HashWindow copy() {
        return new HashWindow(this);
    }

    /**
     * Writes the section of a snapshot that ends at {@link #lastIndex}.
     *
     * @throws IllegalStateException if the hashes are not known: then a snapshot has no such section
     */
    public void writeTo(DataOutput out) throws IOException {
        if (!isKnown) {
            throw new IllegalStateException("cannot write an unknown hash");
        }
        out.writeByte(VERSION);
        out.writeLong(lastIndex);
        out.writeLong(lastHash);
        out.writeInt(count);
        for (long index = lastIndex - count + 1; index <= lastIndex; index++) {
            out.writeLong(ring[slotOf(index)]);
        }
    }

    /**
     * Reads the section of a snapshot.
     *
     * @param interval this server's interval; if the writer's was larger, only the newest hashes are kept
     * @throws IOException if the section is unreadable or inconsistent, or has an unknown version
     */
    public static HashWindow readFrom(DataInput in, int interval) throws IOException {
        int version = in.readUnsignedByte();
        check(version == VERSION, "unknown hash format version " + version);
        long lastIndex = in.readLong();
        long lastHash = in.readLong();
        int count = in.readInt();
        check(
                lastIndex >= 0
                        && lastIndex < Long.MAX_VALUE
                        && count >= 0
                        && count <= Math.min(lastIndex, HashSpan.MAX_COUNT),
                "there are " + count + " hashes up to index " + lastIndex);
        HashWindow window = new HashWindow(interval, lastIndex, lastHash, /* isKnown= */ true);
        window.growTo(count);
        for (long index = lastIndex - count + 1; index <= lastIndex; index++) {
            window.ring[window.slotOf(index)] = in.readLong(); // newer hashes overwrite older ones
        }
        window.count = Math.min(count, window.ring.length);
        check(
                count == 0 || window.ring[window.slotOf(lastIndex)] == lastHash,
                "the two copies of the last hash differ");
        return window;
    }

    private static void check(boolean holds, String message) throws IOException {
        if (!holds) {
            throw new IOException(message);
        }
    }
}
