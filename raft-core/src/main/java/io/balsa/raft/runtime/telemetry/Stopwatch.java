package io.balsa.raft.runtime.telemetry;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Times numbered operations that finish in order. One thread begins them and one ends them. Beyond {@value #CAPACITY} in
 * flight, further ones are not timed. The ring grows on demand.
 */
final class Stopwatch {

    private static final int CAPACITY = 4096; // a power of two
    private static final int INITIAL_CAPACITY = 4;
    private static final int FIELDS = 3;

    private final Histogram times;
    private volatile AtomicLongArray ring = new AtomicLongArray(INITIAL_CAPACITY * FIELDS);
    private volatile long begun; // single writer
    private volatile long ended; // single writer

    Stopwatch(Histogram times) {
        this.times = times;
    }

    /** Starts {@code count} operations ending at {@code number}, replacing any in flight from the first on. */
    void begin(long number, long count, long nowNanos) {
        long next = begun;
        forgetFrom(number - count + 1, next);
        if (next - ended < CAPACITY) {
            AtomicLongArray slots = withRoom(next);
            int slot = slotOf(slots, next);
            slots.setPlain(slot, number);
            slots.setPlain(slot + 1, count);
            slots.setPlain(slot + 2, nowNanos);
            begun = next + 1;
        }
    }

    private AtomicLongArray withRoom(long next) {
        AtomicLongArray slots = ring;
        long oldest = ended;
        if (next - oldest < slots.length() / FIELDS) {
            return slots;
        }
        AtomicLongArray grown = new AtomicLongArray(2 * slots.length());
        for (long sequence = oldest; sequence < next; sequence++) {
            for (int field = 0; field < FIELDS; field++) {
                grown.setPlain(slotOf(grown, sequence) + field, slots.getPlain(slotOf(slots, sequence) + field));
            }
        }
        ring = grown;
        return grown;
    }

    /** Frees a grown ring if nothing is in flight. Called by the thread that begins operations. */
    void shrink() {
        if (begun == ended && ring.length() > INITIAL_CAPACITY * FIELDS) {
            ring = new AtomicLongArray(INITIAL_CAPACITY * FIELDS);
        }
    }

    private void forgetFrom(long first, long next) {
        AtomicLongArray slots = ring;
        for (long sequence = next - 1; sequence >= ended; sequence--) {
            int slot = slotOf(slots, sequence);
            long replaced = slots.getPlain(slot) - first + 1;
            if (replaced <= 0) {
                return;
            }
            slots.setPlain(slot + 1, Math.max(0, slots.getPlain(slot + 1) - replaced));
            slots.setRelease(slot, first - 1);
        }
    }

    /** Everything up to this number is done now. */
    void end(long number, long nowNanos) {
        long oldest = ended;
        long all = begun;
        AtomicLongArray slots = ring; // after begun, so that it holds all of them
        while (oldest < all && slots.getAcquire(slotOf(slots, oldest)) <= number) {
            int slot = slotOf(slots, oldest);
            times.record(nowNanos - slots.getPlain(slot + 2), slots.getPlain(slot + 1));
            oldest++;
        }
        ended = oldest;
    }

    /** The approximate age of the oldest operation in flight; 0 if there is none. Called by any thread. */
    long oldestNanos(long nowNanos) {
        long oldest = ended;
        boolean inFlight = oldest < begun;
        AtomicLongArray slots = ring;
        long sinceNanos = slots.get(slotOf(slots, oldest) + 2);
        return inFlight && oldest == ended ? Math.max(0, nowNanos - sinceNanos) : 0;
    }

    private static int slotOf(AtomicLongArray slots, long sequence) {
        return (int) (sequence & (slots.length() / FIELDS - 1)) * FIELDS;
    }
}
