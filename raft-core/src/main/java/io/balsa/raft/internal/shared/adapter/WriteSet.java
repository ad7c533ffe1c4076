package io.balsa.raft.internal.shared.adapter;

import java.util.Arrays;

/**
 * The hash of what one change writes (ADR 230). It is a sum over the last write to each key, so it depends neither on the order of the
 * writes nor on the values in between. Keys are {@linkplain WriteHash hashes} that cover the table too. Used by the change's runner.
 */
public final class WriteSet {

    private static final long[] NO_SLOTS = {};
    private static final int REUSED_LENGTH = 16;
    private static final long FREE = 0;

    /** The lowest bit of a term, which the sum leaves out: the row did not exist before the change. */
    private static final long ADDED = 1;

    // Most changes write one key, which needs no slot.
    private long firstKey = FREE;
    private long firstTerm;

    private long[] slots = NO_SLOTS; // open addressing; a key, then its term
    private int usedSlots;
    private long sum;

    WriteSet() {}

    /**
     * Notes a row's new value, of which the array's first bytes are the encoding.
     *
     * @param isNew whether the row is known to have been absent
     */
    public void put(long key, byte[] value, int length, boolean isNew) {
        write(key, WriteHash.of(key, value, length), isNew, /* isRemoval= */ false);
    }

    /** Notes a removal. A row that this change has added then counts as never written. */
    public void remove(long key) {
        write(key, WriteHash.of(~key, 0), /* isNew= */ false, /* isRemoval= */ true);
    }

    /** Notes a write that has no key, so that no later one replaces it. */
    public void add(long hash) {
        sum += hash;
    }

    private void write(long keyHash, long hash, boolean isNew, boolean isRemoval) {
        long key = keyHash | Long.MIN_VALUE; // never FREE
        long blank = isNew ? ADDED : 0;
        if (firstKey == FREE || firstKey == key) {
            firstTerm = replace(firstKey == FREE ? blank : firstTerm, hash, isRemoval);
            firstKey = key;
            return;
        }
        if (usedSlots >= slots.length / 8 * 3) {
            grow();
        }
        int at = slotOf(key);
        if (slots[at] == FREE) {
            slots[at] = key;
            slots[at + 1] = blank;
            usedSlots++;
        }
        slots[at + 1] = replace(slots[at + 1], hash, isRemoval);
    }

    /** Updates the sum, and returns the key's new term. */
    private long replace(long term, long hash, boolean isRemoval) {
        long added = term & ADDED;
        long next = isRemoval && added != 0 ? ADDED : (hash << 1) | added;
        sum += (next >> 1) - (term >> 1);
        return next;
    }

    private int slotOf(long key) {
        int mask = slots.length - 2;
        int at = (int) (key >>> Integer.SIZE) & mask;
        while (slots[at] != FREE && slots[at] != key) {
            at = (at + 2) & mask;
        }
        return at;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[Math.max(REUSED_LENGTH, 2 * old.length)];
        for (int from = 0; from < old.length; from += 2) {
            if (old[from] != FREE) {
                int at = slotOf(old[from]);
                slots[at] = old[from];
                slots[at + 1] = old[from + 1];
            }
        }
    }

    /** Returns the hash, which is 0 without writes, and empties the set. */
    long take() {
        if (firstKey == FREE && sum == 0) {
            return 0;
        }
        if (slots.length > REUSED_LENGTH) {
            slots = NO_SLOTS;
        } else if (usedSlots > 0) {
            Arrays.fill(slots, FREE);
        }
        long taken = sum;
        firstKey = FREE;
        usedSlots = 0;
        sum = 0;
        return taken;
    }
}
