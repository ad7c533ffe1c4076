package io.balsa.raft.testkit.world;

import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Supplier;

/** The virtual clock and the queue of scheduled events. */
public final class World {

    /** A scheduled action that can be cancelled. */
    public static final class Event implements Comparable<Event> {

        private final long timeNanos;
        private final long tieBreak;
        private final long number;
        private final Runnable action;
        private boolean cancelled;

        private Event(long timeNanos, long tieBreak, long number, Runnable action) {
            this.timeNanos = timeNanos;
            this.tieBreak = tieBreak;
            this.number = number;
            this.action = action;
        }

        public long timeNanos() {
            return timeNanos;
        }

        /** Cancels the event; has no effect if it has already run. */
        public void cancel() {
            cancelled = true;
        }

        /** Orders by time. Ties are broken by a seeded random draw, so that no code can rely on their order. */
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(timeNanos, other.timeNanos);
            int byTie = byTime != 0 ? byTime : Long.compare(tieBreak, other.tieBreak);
            return byTie != 0 ? byTie : Long.compare(number, other.number);
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(number);
        }
    }

    private static final long SOON_NANOS = 1_000_000;

    // Most events are duty cycles that are due soon. They have their own small heap, because a heap that also
    // holds hundreds of timeouts is slower.
    private final PriorityQueue<Event> soon = new PriorityQueue<>();
    private final PriorityQueue<Event> later = new PriorityQueue<>();
    private final List<Fiber> fibers = new ArrayList<>();
    private final Draws tieBreaks;
    private Optional<Trace> trace;
    private boolean ended;
    private long nowNanos;
    private long scheduledCount;
    private long eventCount;
    private long hash = 0xCBF29CE484222325L;

    /**
     * Creates a world at time zero with no events.
     *
     * @param tieBreaks orders the events that are due at the same time
     * @param trace receives the trace, if one is wanted
     */
    public World(Draws tieBreaks, Optional<Trace> trace) {
        this.tieBreaks = tieBreaks;
        this.trace = trace;
    }

    /** The virtual time, in nanoseconds since the start of the run. */
    public long nowNanos() {
        return nowNanos;
    }

    /** The number of events executed so far. */
    public long eventCount() {
        return eventCount;
    }

    /** Schedules an action after a delay. */
    public Event in(long delayNanos, Runnable action) {
        Event event = new Event(nowNanos + Math.max(0, delayNanos), tieBreaks.nextLong(), ++scheduledCount, action);
        (delayNanos < SOON_NANOS ? soon : later).add(event);
        return event;
    }

    /** Whether an event is due by this time. */
    public boolean isDueBy(long nanos) {
        Event next = earlierQueue().peek();
        return next != null && next.timeNanos <= nanos;
    }

    private PriorityQueue<Event> earlierQueue() {
        while (true) {
            boolean isSoon =
                    later.isEmpty() || (!soon.isEmpty() && soon.element().compareTo(later.element()) < 0);
            PriorityQueue<Event> queue = isSoon ? soon : later;
            if (queue.isEmpty() || !queue.element().cancelled) {
                return queue;
            }
            queue.remove();
        }
    }

    /** Runs the next event; returns false if none is left. */
    public boolean step() {
        Event event = earlierQueue().poll();
        if (event == null) {
            return false;
        }
        nowNanos = event.timeNanos;
        eventCount++;
        addToHash(nowNanos);
        event.action.run();
        return true;
    }

    Fiber newFiber() {
        Fiber fiber = new Fiber();
        fibers.add(fiber);
        return fiber;
    }

    /**
     * Ends the trace and the threads of this run. The agents of a crashed process stay suspended until now, because unwinding them runs
     * their error handling.
     */
    public void end() {
        ended = true;
        trace = Optional.empty();
        fibers.forEach(Fiber::close);
        fibers.clear();
    }

    boolean hasEnded() {
        return ended;
    }

    /** Throws this failure from an event of its own, because the node that is on the stack would catch it. */
    void failRun(Throwable failure) {
        in(0, () -> {
            throw FailureCauses.asViolation("a query", failure);
        });
    }

    /** Mixes a value into the hash of the run. */
    public void addToHash(long value) {
        hash = (hash ^ value) * 0x100000001B3L;
        hash ^= hash >>> 29;
    }

    /** A hash that is equal for two runs with the same events. */
    public long hash() {
        return hash;
    }

    /** Whether a trace is being recorded. */
    public boolean isTraced() {
        return trace.isPresent();
    }

    /** Adds an event to the trace, if there is one. */
    public void log(Object actor, Supplier<String> what) {
        if (trace.isPresent()) {
            trace.get().log(nowNanos, actor.toString(), what.get());
        }
    }

    /** Adds a message event to the trace, if there is one. */
    public void log(Trace.MessageEvent messageEvent, Message message) {
        if (trace.isPresent()) {
            trace.get().log(nowNanos, messageEvent, message);
        }
    }
}
