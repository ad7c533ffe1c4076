package io.balsa.raft.runtime.read;

import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.QueryThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One replica's queue for the {@link QueryThreads}. A <em>runner</em> occupies one thread, and takes one query at a time. While a query is
 * queued and the replica has a thread to spare, another runner is on its way, because any query may turn out to be slow. Thread-safe.
 */
final class QueryRunners {

    /** A runner then offers its thread to the other replicas. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final ThreadLocal<@Nullable QueryRunners> CURRENT = new ThreadLocal<>();

    /** A query and its callbacks. */
    interface Task {

        void run();

        /** Fails the query because the node stops. The task may be running. */
        void abort();
    }

    private final QueryThreads threads;
    private final Executor fallback;
    private final Clock clock;

    // Guarded by this object.
    private final Queue<Task> queued = new ArrayDeque<>(); // bounded by the read slots
    private final List<Task> running = new ArrayList<>();
    private int runners; // including the one that is starting
    private boolean isStarting;
    private boolean stopped;
    private long movedNanos; // when the queue last got a new head

    /** @param fallback runs the queries if the process cannot start a thread */
    QueryRunners(QueryThreads threads, Executor fallback, Clock clock) {
        this.threads = threads;
        this.fallback = fallback;
        this.clock = clock;
    }

    /** Whether this thread runs a query or a callback for any replica. */
    static boolean ownsCurrentThread() {
        return CURRENT.get() != null;
    }

    /** Queues a task. Returns false if the node has stopped. */
    boolean offer(Task task) {
        boolean starts;
        synchronized (this) {
            if (stopped) {
                return false;
            }
            if (queued.isEmpty()) {
                movedNanos = clock.nanoTime();
            }
            queued.add(task);
            starts = reserveRunner();
        }
        if (starts) {
            startRunner();
        }
        return true;
    }

    private boolean reserveRunner() {
        if (queued.isEmpty() || isStarting || runners >= threads.perReplica()) {
            return false;
        }
        isStarting = true;
        runners++;
        return true;
    }

    private void startRunner() {
        try {
            threads.executor().execute(this::runSlice);
        } catch (OutOfMemoryError | RejectedExecutionException e) {
            fallback.execute(this::runSlice);
        }
    }

    private void runSlice() {
        QueryRunners outer = CURRENT.get();
        CURRENT.set(this);
        Task task = null;
        try {
            long startNanos = clock.nanoTime();
            task = next(null, startNanos);
            while (task != null) {
                task.run();
                long nowNanos = clock.nanoTime();
                if (nowNanos - startNanos >= SLICE_NANOS) {
                    break;
                }
                task = next(task, nowNanos);
            }
        } finally {
            CURRENT.set(outer);
            endRunner(task);
        }
    }

    /** @param finished null for a runner that has just started */
    private @Nullable Task next(@Nullable Task finished, long nowNanos) {
        Task task;
        boolean starts;
        synchronized (this) {
            if (finished == null) {
                isStarting = false;
            } else {
                running.remove(finished);
            }
            task = queued.poll();
            if (task != null) {
                running.add(task);
                movedNanos = nowNanos;
            }
            starts = reserveRunner();
        }
        if (starts) {
            startRunner();
        }
        return task;
    }

    private void endRunner(@Nullable Task finished) {
        boolean starts;
        synchronized (this) {
            running.remove(finished);
            runners--;
            starts = reserveRunner();
            if (stopped) {
                notifyAll();
            }
        }
        if (starts) {
            startRunner();
        }
    }

    /** For how long queries have been queued while none could start. */
    synchronized long blockedNanos() {
        return queued.isEmpty() ? 0 : clock.nanoTime() - movedNanos;
    }

    /** Fails the queued and the running queries, and accepts no more. */
    void stop() {
        List<Task> unfinished;
        synchronized (this) {
            stopped = true;
            unfinished = new ArrayList<>(running);
            unfinished.addAll(queued);
            queued.clear();
        }
        unfinished.forEach(Task::abort);
    }

    /** Waits, after {@link #stop}, until no other thread runs a query or a callback. Returns whether that happened in time. */
    synchronized boolean awaitIdle(long deadlineNanos) {
        int own = equals(CURRENT.get()) ? 1 : 0;
        while (running.size() > own) {
            long leftNanos = deadlineNanos - clock.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
