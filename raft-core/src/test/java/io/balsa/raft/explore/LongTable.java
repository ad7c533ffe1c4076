package io.balsa.raft.explore;

/** A map from long to long that takes 16 bytes per slot, to hold many millions of states. It has no removal. */
final class LongTable {

    /** The result of {@link #get} for an absent key. */
    static final long NONE = Long.MIN_VALUE;

    private static final long FREE = 0;

    private long[] slots = new long[1 << 12]; // key, value, key, value, …
    private long size;

    long size() {
        return size;
    }

    /** The value of this key, or {@link #NONE}. */
    long get(long key) {
        int at = slotOf(slots, nonZero(key));
        return slots[at] == FREE ? NONE : slots[at + 1];
    }

    /** Adds a key if it is absent, and returns whether it did. */
    boolean putIfAbsent(long key, long value) {
        long stored = nonZero(key);
        int at = slotOf(slots, stored);
        if (slots[at] != FREE) {
            return false;
        }
        slots[at] = stored;
        slots[at + 1] = value;
        size++;
        if (size * 3 > slots.length) { // the load factor is 2/3
            grow();
        }
        return true;
    }

    private void grow() {
        long[] larger = new long[Math.multiplyExact(slots.length, 2)];
        for (int at = 0; at < slots.length; at += 2) {
            if (slots[at] != FREE) {
                int to = slotOf(larger, slots[at]);
                larger[to] = slots[at];
                larger[to + 1] = slots[at + 1];
            }
        }
        slots = larger;
    }

    private static int slotOf(long[] slots, long key) {
        int mask = slots.length - 1;
        int at = ((int) Hashing.of(key) << 1) & mask;
        while (slots[at] != FREE && slots[at] != key) {
            at = (at + 2) & mask;
        }
        return at;
    }

    private static long nonZero(long key) {
        return key == FREE ? 1 : key;
    }
}
