package io.balsa.raft.internal.runtime.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * The rolling hashes of consecutive entries, taken from a {@link HashWindow}. Immutable.
 *
 * <p>The encoding is big-endian: the first index (u64), then the hashes (u64 each) up to the end of the data.
 */
public final class HashSpan {

    /** The most hashes that a span may have: a bound for decoders. */
    public static final int MAX_COUNT = 1 << 17;

    private final long firstIndex;
    private final int count;
    private final int skipped; // the slots before the first hash
    private final long[][] blocks;

    private HashSpan(long firstIndex, int count, int skipped, long[]... blocks) {
        if (firstIndex < 1 || firstIndex > Long.MAX_VALUE - count || count > MAX_COUNT) {
            throw new IllegalArgumentException("invalid span of " + count + " hashes from " + firstIndex + " on");
        }
        this.firstIndex = firstIndex;
        this.count = count;
        this.skipped = skipped;
        this.blocks = blocks;
    }

    /** The hashes of the entries from {@code firstIndex} on; they are copied. */
    public static HashSpan of(long firstIndex, long... hashes) {
        return new HashSpan(firstIndex, hashes.length, 0, hashes.clone());
    }

    /** The hashes in these arrays, in order, after the skipped slots. The hashes are not copied, and must never change. */
    static HashSpan sharing(long firstIndex, int count, int skipped, long[]... blocks) {
        return new HashSpan(firstIndex, count, skipped, blocks);
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static HashSpan decode(byte[] bytes) {
        if (bytes.length < Long.BYTES || bytes.length % Long.BYTES != 0 || bytes.length / Long.BYTES - 1 > MAX_COUNT) {
            throw new IllegalArgumentException("a span of hashes cannot have " + bytes.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long firstIndex = in.getLong();
        long[] hashes = new long[in.remaining() / Long.BYTES];
        in.asLongBuffer().get(hashes);
        return new HashSpan(firstIndex, hashes.length, 0, hashes);
    }

    /** The span as bytes. */
    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate((1 + count) * Long.BYTES).putLong(firstIndex);
        for (int i = 0; i < count; i++) {
            out.putLong(hashAt(firstIndex + i));
        }
        return out.array();
    }

    /** Index of the first hash. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Index of the last hash; {@code firstIndex - 1} if the span is empty. */
    public long lastIndex() {
        return firstIndex + count - 1;
    }

    /** The hash up to and including the entry at {@code index}, which must be within the span. */
    public long hashAt(long index) {
        int at = skipped + Math.toIntExact(index - firstIndex);
        int block = 0;
        while (at >= blocks[block].length) {
            at -= blocks[block++].length;
        }
        return blocks[block][at];
    }

    /** A span with this function of each hash. */
    public HashSpan map(LongUnaryOperator function) {
        long[] mapped = new long[count];
        Arrays.setAll(mapped, i -> function.applyAsLong(hashAt(firstIndex + i)));
        return new HashSpan(firstIndex, count, 0, mapped);
    }

    /**
     * Finds where this span and another first differ.
     *
     * @param equalUpTo the two servers are known to agree up to this index
     * @param differsAt a later index at which they are known to differ
     * @return the narrowest range that must contain the first difference, given these spans; empty if they show no
     *     difference
     */
    public Optional<IndexRange> firstDifference(HashSpan other, long equalUpTo, long differsAt) {
        long from = equalUpTo + 1;
        long to = differsAt;
        long last = Math.min(Math.min(lastIndex(), other.lastIndex()), differsAt);
        for (long index = Math.max(Math.max(firstIndex, other.firstIndex), from); index <= last; index++) {
            if (hashAt(index) != other.hashAt(index)) {
                to = index; // all later hashes differ too
                break;
            }
            from = index + 1;
        }
        return from > differsAt ? Optional.empty() : Optional.of(new IndexRange(from, to));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HashSpan that && Arrays.equals(encode(), that.encode());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encode());
    }

    @Override
    public String toString() {
        return "hashes of " + firstIndex + ".." + lastIndex();
    }
}
