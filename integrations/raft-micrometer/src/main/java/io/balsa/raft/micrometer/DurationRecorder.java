package io.balsa.raft.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queue and the daemon thread through which all binders of one registry record their durations (ADR 168). Thread-safe. */
final class DurationRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(DurationRecorder.class);

    /** While durations keep arriving, the recorder sleeps this long between batches, and no agent has to wake it. */
    private static final long BATCH_NANOS = 20_000_000;

    /** How often an idle recorder checks whether its binders have been garbage-collected. */
    private static final long IDLE_NANOS = 10_000_000_000L;

    /** So many queued durations end the recorder's pause. */
    private static final int WAKING_SIZE = DurationQueue.CAPACITY / 4;

    /** Guarded by itself. */
    private static final Map<MeterRegistry, WeakReference<DurationRecorder>> BY_REGISTRY = new WeakHashMap<>();

    private final DurationQueue queue = new DurationQueue();
    private final Thread thread = newThread(new WeakReference<>(this));
    private volatile int users = 1; // written under the lock of BY_REGISTRY; 0 is final
    private volatile boolean idle;
    private boolean warnedOfFailure; // guarded by queue
    private boolean warnedOfDrops; // guarded by queue

    private DurationRecorder() {}

    /** Returns the registry's running recorder, which the caller must {@link #release} once. */
    static DurationRecorder acquire(MeterRegistry registry) {
        synchronized (BY_REGISTRY) {
            WeakReference<DurationRecorder> known = BY_REGISTRY.get(registry);
            DurationRecorder recorder = known == null ? null : known.get();
            if (recorder == null || recorder.users == 0) {
                recorder = new DurationRecorder();
                recorder.thread.start();
                BY_REGISTRY.put(registry, new WeakReference<>(recorder));
            } else {
                recorder.users++;
            }
            return recorder;
        }
    }

    /** The last release ends the thread, without waiting for it. */
    void release() {
        synchronized (BY_REGISTRY) {
            users--;
        }
        LockSupport.unpark(thread);
    }

    /** Queues a duration, without blocking or allocating. */
    void offer(Timer timer, long nanos) {
        long waiting = queue.offer(timer, nanos);
        if (idle || waiting == WAKING_SIZE) {
            idle = false;
            LockSupport.unpark(thread);
        }
    }

    /** The thread holds its recorder weakly, so that the thread ends even if a binder is never closed. */
    private static Thread newThread(WeakReference<DurationRecorder> owner) {
        Runnable loop = () -> {
            for (long nanos = recordBatch(owner); nanos > 0; nanos = recordBatch(owner)) {
                Thread.interrupted(); // a registry may have set the flag, which would end every pause at once
                LockSupport.parkNanos(nanos);
            }
        };
        Thread thread = new Thread(null, loop, "raft-metrics", 0, /* inheritThreadLocals= */ false);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns how long to pause, or 0 to end the thread. */
    private static long recordBatch(WeakReference<DurationRecorder> owner) {
        DurationRecorder self = owner.get();
        if (self == null || self.users == 0) {
            return 0;
        }
        self.idle = true; // before the check, so that a duration that arrives after it wakes the thread
        if (self.queue.size() == 0) {
            return IDLE_NANOS;
        }
        self.idle = false;
        self.flush();
        // The durations that arrived meanwhile may have passed the mark that wakes this thread.
        return self.queue.size() >= WAKING_SIZE ? 1 : BATCH_NANOS;
    }

    /** Records the queued durations on this thread. */
    void flush() {
        synchronized (queue) {
            queue.drainTo(this::record);
            if (queue.hasDropped() && !warnedOfDrops) {
                warnedOfDrops = true;
                LOG.warn("The latency histograms lack some samples, because the registry recorded them too slowly");
            }
        }
    }

    private void record(Timer timer, long nanos) {
        try {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        } catch (RuntimeException | LinkageError e) {
            if (!warnedOfFailure) {
                warnedOfFailure = true;
                LOG.warn("The registry failed to record a duration; further failures are not logged", e);
            }
        }
    }
}
