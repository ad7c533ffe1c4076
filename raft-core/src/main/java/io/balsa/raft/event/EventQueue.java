package io.balsa.raft.event;

import io.balsa.raft.internal.shared.support.ContextLoader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of events for one logger, and the thread that delivers them. The emitting thread pays for queueing an event, and occasionally
 * for waking the delivery thread.
 */
final class EventQueue {

    private static final Logger LOG = LoggerFactory.getLogger(EventEmitter.class);

    /** After draining the queue, the thread waits this long for more events before it sleeps. Waking it costs an emitter microseconds. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long LOOK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int EVENTS_PER_FLUSH = 1024;
    private static final int ROOM_FOR_LEADERSHIP = 1024;

    private final EventLogger target;
    private final int capacity;
    private final Queue<RaftEvent> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final Thread thread;
    private long droppedAndReported;
    private boolean hasFailed;
    private @Nullable Throwable batchFailure; // in the events that are being delivered
    private boolean lastBatchFailed;
    private volatile List<String> ownFailures = List.of();
    private volatile EventLevel level;
    private volatile boolean closing;

    /** Creates a queue whose daemon thread has the given name. */
    EventQueue(String name, EventLogger target, int capacity, ContextLoader loader) {
        this.target = target;
        this.capacity = capacity;
        this.level = target.level();
        thread = loader.giveTo(new Thread(this::work, name));
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** The lowest level that the logger accepts. */
    EventLevel level() {
        return level;
    }

    /** The number of events that were dropped because the queue was full. */
    long dropped() {
        return dropped.get();
    }

    /** See {@link RetryingLogger#failures}. The logger itself counts as failing once it has thrown in two batches in a row. */
    List<String> failures() {
        return Stream.concat(ownFailures.stream(), RetryingLogger.failuresOf(target).stream())
                .toList();
    }

    /** Queues an event, or drops it if the queue is full. Never waits. */
    boolean offer(RaftEvent event) {
        boolean taken = take(event);
        if (!taken && !closing) {
            dropped.incrementAndGet();
        }
        return taken;
    }

    /** Queues an event, and waits while the queue is full. */
    void put(RaftEvent event) throws InterruptedException {
        while (!take(event) && !closing) {
            wake();
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LockSupport.parkNanos(LINGER_NANOS);
        }
    }

    /** Queues the event if it fits. Leadership events have extra capacity, so that other events cannot crowd them out. */
    private boolean take(RaftEvent event) {
        long room = event.type().isLeadershipEvent() ? (long) capacity + ROOM_FOR_LEADERSHIP : capacity;
        if (closing) {
            return false;
        }
        if (size.incrementAndGet() > room) {
            size.decrementAndGet();
            return false;
        }
        waiting.add(event);
        wake();
        return true;
    }

    private void wake() {
        if (asleep.get() && asleep.getAndSet(false)) {
            LockSupport.unpark(thread);
        }
    }

    private void work() {
        while (true) {
            boolean last = closing; // read first, so that deliverAll sees every event queued before the close
            deliverAll();
            if (last) {
                break;
            }
            attempt(() -> level = target.level());
            LockSupport.parkNanos(LINGER_NANOS);
            if (waiting.isEmpty() && !closing) {
                asleep.set(true);
                if (waiting.isEmpty() && !closing) {
                    LockSupport.parkNanos(LOOK_AGAIN_NANOS);
                }
                asleep.set(false);
            }
        }
        attempt(target::close);
    }

    private void deliverAll() {
        int sinceFlush = 0;
        for (RaftEvent event = waiting.poll(); event != null; event = waiting.poll()) {
            size.decrementAndGet();
            deliver(event);
            if (++sinceFlush == EVENTS_PER_FLUSH) {
                endBatch();
                sinceFlush = 0;
            }
        }
        if (sinceFlush > 0) {
            endBatch();
        }
    }

    private void endBatch() {
        attempt(target::flush);
        ownFailures = batchFailure != null && lastBatchFailed
                ? List.of("an event logger keeps failing, and its events are lost: " + batchFailure)
                : List.of();
        lastBatchFailed = batchFailure != null;
        batchFailure = null;
    }

    private void deliver(RaftEvent event) {
        attempt(() -> level = target.level());
        if (!event.level().isAtLeast(level)) {
            return; // the logger's level was raised after the event was queued
        }
        long droppedNow = dropped.get();
        if (droppedNow != droppedAndReported) {
            String message = (droppedNow - droppedAndReported) + " events were dropped because the queue was full";
            droppedAndReported = droppedNow;
            attempt(() -> target.log(new ProblemEvent.Warning(event.origin(), "events", message, Map.of())));
        }
        attempt(() -> target.log(event));
    }

    /** Catches a logger's failure, so that only this logger's events are lost. */
    private void attempt(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            batchFailure = e;
            if (!hasFailed) {
                hasFailed = true; // warn once, because the logger may fail on every event
                LOG.warn("Event logger failed, and its events are lost: {}", target, e);
            }
        }
    }

    /** Delivers the queued events and closes the logger. Waits for at most {@code patience}. Idempotent. */
    void close(Duration patience) {
        closing = true;
        LockSupport.unpark(thread);
        if (thread.equals(Thread.currentThread())) {
            return; // called by a listener; the thread cannot join itself
        }
        try {
            thread.join(Math.max(1, patience.toMillis()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
