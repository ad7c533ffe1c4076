package io.balsa.raft.internal.runtime.state;

/**
 * The rolling hash from library level 7: its low half covers entries and results, and its high half covers writes (ADR 230). Each half
 * changes by an invertible step, so a difference persists, and is missed with a probability of about 2<sup>-32</sup>.
 *
 * <p>An older {@link RollingHash} can be read in the same way: if results differ, so does its low half. The function must never change.
 */
public final class SplitHash {

    /** The high half of a replica that cannot say which entry wrote what. It lasts until the hashes restart. */
    public static final long UNKNOWN_WRITES = 0;

    private SplitHash() {}

    public static long results(long hash) {
        return hash & 0xffff_ffffL;
    }

    public static long writes(long hash) {
        return hash >>> Integer.SIZE;
    }

    /**
     * The hash up to and including an entry.
     *
     * @param entry the hash of that entry and its result alone
     * @param written the hash of its writes; 0 if it has none
     */
    public static long next(long previous, long index, long entry, long written) {
        long writes = writes(previous);
        if (written != 0 && writes != UNKNOWN_WRITES) {
            writes = Math.max(UNKNOWN_WRITES + 1, step(writes, written + index));
        }
        return writes << Integer.SIZE | step(results(previous), entry);
    }

    static long withUnknownWrites(long hash) {
        return results(hash);
    }

    private static long step(long half, long input) {
        int mixed = ((int) half ^ Long.hashCode(input)) * 0x9e3779b1; // a prime from xxHash
        return Integer.toUnsignedLong(mixed ^ mixed >>> 15);
    }
}
