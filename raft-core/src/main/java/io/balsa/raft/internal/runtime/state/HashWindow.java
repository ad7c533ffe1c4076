package io.balsa.raft.internal.runtime.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * The rolling hashes of the entries that a server applied in the last two checkpoint intervals. When reports for a
 * checkpoint disagree, the server can thus supply every hash since the previous checkpoint. Each interval has an array of
 * 8-byte hashes. A slot is written only once, so the spans of checkpoints share the arrays.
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
    private static final long[] NONE = {};

    private final int interval;
    private long[] older = NONE; // the interval before the previous one
    private long[] previous = NONE; // the interval that ends at the last checkpoint
    private long[] current = NONE; // the entries since the last checkpoint; grows on demand
    private final boolean isKnown;
    private long lastIndex;
    private long lastHash;
    private int sinceCheckpoint; // the last index modulo the interval
    private int count;

    private HashWindow(int interval, long lastIndex, long lastHash, boolean isKnown) {
        checkInterval(interval);
        this.interval = interval;
        this.sinceCheckpoint = (int) (lastIndex % interval);
        this.lastIndex = lastIndex;
        this.lastHash = lastHash;
        this.isKnown = isKnown;
    }

    private HashWindow(HashWindow other) {
        this.interval = other.interval;
        this.older = other.older;
        this.previous = other.previous;
        this.current = other.current.clone();
        this.isKnown = other.isKnown;
        this.lastIndex = other.lastIndex;
        this.lastHash = other.lastHash;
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
        return restartedAfter(0, interval);
    }

    /** A window whose hashes do not depend on the entries up to {@code index}. */
    public static HashWindow restartedAfter(long index, int interval) {
        return new HashWindow(interval, index, RollingHash.START, /* isKnown= */ true);
    }

    /** The window of a server restored from a snapshot that ends at {@code index} and has no hashes. */
    public static HashWindow unknownAfter(long index, int interval) {
        return new HashWindow(interval, index, 0, /* isKnown= */ false);
    }

    /** The window of a server that resumes after the entry at {@code index}, and knows only that entry's hash. */
    public static HashWindow resumedAfter(long index, long hash, int interval) {
        HashWindow window = new HashWindow(interval, Math.max(0, index - 1), hash, /* isKnown= */ true);
        if (index > 0) {
            window.append(hash);
        }
        return window;
    }

    /** Adds the hash of the next entry: see {@link RollingHash#next}. */
    public void add(long index, int kind, ByteBuffer payload, byte[] result) {
        add(index, RollingHash.next(lastHash, index, kind, payload, result));
    }

    /** Adds the hash of the next entry and its writes: see {@link SplitHash#next}. */
    void add(long index, int kind, ByteBuffer payload, byte[] result, long written) {
        long entry = RollingHash.next(RollingHash.START, index, kind, payload, result);
        add(index, SplitHash.next(lastHash, index, entry, written));
    }

    /** Makes the writes unknown from the next entry on, which must follow at once. */
    void forgetWrites() {
        lastHash = SplitHash.withUnknownWrites(lastHash);
    }

    private void add(long index, long hash) {
        if (index != lastIndex + 1) {
            throw new IllegalArgumentException("entry " + index + " does not follow entry " + lastIndex);
        }
        if (isKnown) {
            append(hash);
        } else {
            advance();
        }
    }

    private void append(long hash) {
        if (sinceCheckpoint >= current.length) {
            current = Arrays.copyOf(current, Math.min(Math.max(INITIAL_CAPACITY, 2 * sinceCheckpoint), interval));
        }
        current[sinceCheckpoint] = hash;
        lastHash = hash;
        count = Math.min(count + 1, 2 * interval);
        advance();
    }

    private void advance() {
        lastIndex++;
        if (++sinceCheckpoint == interval) {
            sinceCheckpoint = 0;
            older = previous;
            previous = current;
            current = NONE;
        }
    }

    /** The hash at an index within the window. */
    private long get(long index) {
        int slot = (int) (index - lastIndex) + sinceCheckpoint - 1;
        if (slot >= 0) {
            return current[slot];
        }
        return slot >= -interval ? previous[slot + interval] : older[slot + 2 * interval];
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
        return inWindow ? OptionalLong.of(get(index)) : OptionalLong.empty();
    }

    /** The window's hashes, which cover at most two intervals. Copies nothing. */
    public HashSpan span() {
        int skipped = older.length + previous.length + sinceCheckpoint - count;
        return HashSpan.sharing(lastIndex - count + 1, count, skipped, older, previous, current);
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
            out.writeLong(get(index));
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
        HashWindow window = new HashWindow(interval, lastIndex - count, lastHash, /* isKnown= */ true);
        for (int i = 0; i < count; i++) {
            window.append(in.readLong()); // newer hashes push out older ones
        }
        check(window.lastHash == lastHash, "the two copies of the last hash differ");
        return window;
    }

    private static void check(boolean holds, String message) throws IOException {
        if (!holds) {
            throw new IOException(message);
        }
    }
}
