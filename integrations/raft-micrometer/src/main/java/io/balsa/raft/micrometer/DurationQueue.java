package io.balsa.raft.micrometer;

import io.micrometer.core.instrument.Timer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** A bounded queue of durations, each with its timer. Any thread may offer, without blocking or allocating; one thread at a time may drain. */
final class DurationQueue {

    static final int CAPACITY = 1 << 14;

    private final AtomicReferenceArray<@Nullable Timer> timers = new AtomicReferenceArray<>(CAPACITY); // null if vacant
    private final long[] durations = new long[CAPACITY]; // published by the write of the timer
    private final AtomicLong tail = new AtomicLong();
    private final AtomicLong head = new AtomicLong();
    private volatile boolean dropped;

    /** Adds a duration, or drops it if the queue is full. Returns how many were waiting before it. */
    long offer(Timer timer, long nanos) {
        long position;
        long waiting;
        do {
            position = tail.get();
            waiting = position - head.get();
            if (waiting >= CAPACITY) {
                dropped = true;
                return waiting;
            }
        } while (!tail.compareAndSet(position, position + 1));
        durations[slotOf(position)] = Math.max(0, nanos);
        timers.setRelease(slotOf(position), timer);
        return waiting;
    }

    /** Removes the durations that were offered before this call. */
    void drainTo(ObjLongConsumer<Timer> receiver) {
        long end = tail.get();
        for (long position = head.get(); position < end; position++) {
            int slot = slotOf(position);
            Timer timer = timers.getAcquire(slot);
            while (timer == null) { // its producer has claimed the slot, and fills it next
                LockSupport.parkNanos(1_000);
                timer = timers.getAcquire(slot);
            }
            long nanos = durations[slot];
            timers.setPlain(slot, null);
            head.setRelease(position + 1);
            receiver.accept(timer, nanos);
        }
    }

    long size() {
        long first = head.get(); // read first, so that the difference is never negative
        return tail.get() - first;
    }

    boolean hasDropped() {
        return dropped;
    }

    private static int slotOf(long position) {
        return (int) (position % CAPACITY);
    }
}
