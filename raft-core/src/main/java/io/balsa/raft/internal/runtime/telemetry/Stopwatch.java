package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.internal.shared.access.Durations;
import io.balsa.raft.metrics.Latencies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Times numbered operations that finish in order. One thread begins them and one ends them. Beyond {@value #CAPACITY} in
 * flight, further ones are not timed. The ring grows on demand.
 *
 * <p>The caller may leave operations untimed, which touches neither the ring nor the histogram. The next duration then stands for those
 * operations too. The count never includes an unfinished operation, and is exact whenever all have finished.
 */
final class Stopwatch {

    private static final int CAPACITY = 4096; // a power of two
    private static final int INITIAL_CAPACITY = 2;
    private static final int FIELDS = 3;
    private static final long[] EMPTY = {};
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);

    private final Durations.Kind kind;
    private final Histogram times = new Histogram();
    private volatile long[] ring = EMPTY;
    private volatile long begun; // single writer
    private volatile long ended; // single writer
    private int untimed; // operations since the last timed one; for the thread that begins them
    private volatile long lastNumber;
    private volatile long begunOperations; // without those that were replaced
    private volatile long finishedOperations; // updated whenever all have finished
    private volatile long progressNanos; // when an operation last finished, or began while none was in flight

    Stopwatch(Durations.Kind kind) {
        this.kind = kind;
    }

    /** Starts {@code count} operations ending at {@code number}, replacing any in flight from the first on. */
    void begin(long number, int count, long nowNanos, boolean timed) {
        long operations = begunOperations;
        if (operations == finishedOperations) {
            progressNanos = nowNanos;
        }
        if (number - count < lastNumber) {
            operations -= forgetFrom(number - count + 1);
        }
        untimed += count;
        long next = begun;
        if (timed && next - ended < CAPACITY) {
            long[] slots = withRoom(next);
            int slot = slotOf(slots, next);
            slots[slot] = number;
            slots[slot + 1] = untimed;
            slots[slot + 2] = nowNanos;
            untimed = 0;
            begun = next + 1;
        }
        lastNumber = number;
        begunOperations = operations + count;
    }

    private long[] withRoom(long next) {
        long[] slots = ring;
        long oldest = ended;
        if (next - oldest < slots.length / FIELDS) {
            return slots;
        }
        long[] grown = new long[Math.max(INITIAL_CAPACITY * FIELDS, 2 * slots.length)];
        for (long sequence = oldest; sequence < next; sequence++) {
            for (int field = 0; field < FIELDS; field++) {
                grown[slotOf(grown, sequence) + field] = slots[slotOf(slots, sequence) + field];
            }
        }
        ring = grown;
        return grown;
    }

    /** Frees the ring if nothing is in flight. Called by the thread that begins operations. */
    void shrink() {
        if (begun == ended) {
            ring = EMPTY;
        }
    }

    /** Returns how many operations were forgotten. */
    private long forgetFrom(long first) {
        long forgotten = Math.min(untimed, lastNumber - first + 1);
        untimed -= (int) forgotten;
        long[] slots = ring;
        for (long sequence = begun - 1; sequence >= ended; sequence--) {
            int slot = slotOf(slots, sequence);
            if (slots[slot] < first) {
                break;
            }
            long replaced = Math.min(slots[slot + 1], slots[slot] - first + 1);
            slots[slot + 1] -= replaced;
            forgotten += replaced;
            CELL.setRelease(slots, slot, first - 1);
        }
        return forgotten;
    }

    /** Everything up to this number is done now. The listener gets one duration for the operations that began together. */
    void end(long number, long nowNanos, Durations.Listener listener) {
        long operations = begunOperations; // read before lastNumber, which then covers them all
        if (number >= lastNumber) {
            finishedOperations = operations;
        } else {
            progressNanos = nowNanos;
        }
        long oldest = ended;
        long all = begun;
        if (oldest == all) {
            return;
        }
        long[] slots = ring; // read after begun, so that the ring holds every measurement counted there
        while (oldest < all && (long) CELL.getAcquire(slots, slotOf(slots, oldest)) <= number) {
            int slot = slotOf(slots, oldest);
            long nanos = nowNanos - slots[slot + 2];
            long count = slots[slot + 1];
            times.record(nanos, count);
            if (count > 0) { // otherwise all were replaced
                listener.onDuration(kind, nanos);
            }
            oldest++;
        }
        ended = oldest;
    }

    /** The times of all operations so far. Called by any thread. */
    Latencies read() {
        return times.read(finishedOperations);
    }

    /** The approximate age of the oldest operation in flight; 0 if there is none. Called by any thread. */
    long oldestNanos(long nowNanos) {
        long untimedNanos = finishedOperations == begunOperations ? 0 : nowNanos - progressNanos;
        return Math.max(untimedNanos, oldestTimedNanos(nowNanos));
    }

    private long oldestTimedNanos(long nowNanos) {
        long oldest = ended;
        boolean inFlight = oldest < begun;
        long[] slots = ring;
        if (slots.length == 0) {
            return 0;
        }
        long sinceNanos = (long) CELL.getVolatile(slots, slotOf(slots, oldest) + 2);
        return inFlight && oldest == ended ? Math.max(0, nowNanos - sinceNanos) : 0;
    }

    private static int slotOf(long[] slots, long sequence) {
        return (int) (sequence & (slots.length / FIELDS - 1)) * FIELDS;
    }
}
