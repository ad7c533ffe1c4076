package io.balsa.raft.internal.runtime.state;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A 64-bit hash of all entries applied up to an index, and of their results. It is the same on every server whose state
 * machine is deterministic.
 *
 * <p>Each little-endian 8-byte word is mixed in by an exclusive or, a multiplication by an odd number, a rotation and
 * an addition. All four are invertible, so inputs that differ in one word never collide, and other inputs collide with
 * a probability of about 2<sup>-64</sup>. That suffices to detect bugs, but the hash is not cryptographic. Each hash
 * depends on all earlier entries, so a difference persists.
 *
 * <p>Hashes are compared between servers and stored in snapshots, so the function must never change.
 */
public final class RollingHash {

    /** The hash before the first entry. */
    public static final long START = 0x9e3779b97f4a7c15L;

    /** The byte order of words. A payload in this order is hashed without allocating a view. */
    public static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private static final long PRIME_1 = 0x9e3779b185ebca87L; // both primes are from xxHash
    private static final long PRIME_2 = 0xc2b2ae3d27d4eb4fL;
    private static final int ROTATION_BITS = 31;
    private static final int STRIPE_BYTES = 4 * Long.BYTES;

    private RollingHash() {}

    /**
     * The hash up to and including an entry.
     *
     * @param previous the hash up to the preceding entry
     * @param index the entry's index
     * @param kind the code of the entry's kind
     * @param payload the entry's bytes from position to limit; not modified
     * @param result the entry's result; empty if it has none
     */
    public static long next(long previous, long index, int kind, ByteBuffer payload, byte[] result) {
        long hash = mix(mix(previous, index), kind);
        // The lengths come first, so that the boundary between payload and result is unambiguous.
        hash = mix(hash, (long) payload.remaining() << Integer.SIZE | result.length);
        hash = mix(
                hash, payload.order() == ORDER ? payload : payload.duplicate().order(ORDER));
        hash = result.length < STRIPE_BYTES
                ? mixShort(hash, result)
                : mix(hash, ByteBuffer.wrap(result).order(ORDER));
        return spread(hash);
    }

    /** Gives less than a stripe the same hash as a buffer would get. Most results are this short, also in a session's reply. */
    private static long mixShort(long hash, byte[] bytes) {
        long mixed = hash;
        long word = 0;
        for (int at = 0; at < bytes.length; at++) {
            word |= (bytes[at] & 0xffL) << (at % Long.BYTES * Byte.SIZE);
            if (at % Long.BYTES == Long.BYTES - 1) {
                mixed = mix(mixed, word);
                word = 0;
            }
        }
        return mix(mixed, word);
    }

    private static long mix(long hash, ByteBuffer in) {
        int at = in.position();
        int end = in.limit();
        long mixed = hash;
        if (end - at >= STRIPE_BYTES) {
            // Four independent lanes let the CPU run the multiplications in parallel.
            long a = hash;
            long b = hash + PRIME_1;
            long c = hash + PRIME_2;
            long d = hash - PRIME_1;
            for (; at <= end - STRIPE_BYTES; at += STRIPE_BYTES) {
                a = mix(a, in.getLong(at));
                b = mix(b, in.getLong(at + 8));
                c = mix(c, in.getLong(at + 16));
                d = mix(d, in.getLong(at + 24));
            }
            mixed = mix(mix(mix(a, b), c), d);
        }
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            mixed = mix(mixed, in.getLong(at));
        }
        long rest = 0;
        for (int shift = 0; at < end; at++, shift += Byte.SIZE) {
            rest |= (in.get(at) & 0xffL) << shift;
        }
        return mix(mixed, rest);
    }

    private static long mix(long hash, long word) {
        return Long.rotateLeft((hash ^ word) * PRIME_1, ROTATION_BITS) + PRIME_2; // the addition keeps 0 from staying 0
    }

    /** Makes each output bit depend on each input bit, as xxHash's finalizer does. */
    private static long spread(long hash) {
        long spread = (hash ^ hash >>> 33) * PRIME_2;
        spread = (spread ^ spread >>> 29) * PRIME_1;
        return spread ^ spread >>> 32;
    }
}
