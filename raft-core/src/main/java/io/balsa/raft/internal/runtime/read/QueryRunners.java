package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.QueryThreads;
import io.balsa.raft.internal.shared.support.ThreadScoped;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One replica's queue for the {@link QueryThreads}. A <em>runner</em> occupies one thread, and takes one query at a time. While a query is
 * queued and the replica has a thread to spare, another runner is on its way, because any query may turn out to be slow. Thread-safe.
 *
 * <p>Slow queries leave one of the replica's threads, and some of the pool's, to the others (ADR 247). A query that turns out to be slow on
 * such a thread is <em>displaced</em>: it stops at its next read, and runs again once a slow query has ended.
 */
final class QueryRunners {

    /** A runner then offers its thread to the other replicas. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A query that has been reading for this long is slow. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    // The clock costs as much as a row, so a query looks at it after 2, 4, 8 reads, and so on. A lookup never does.
    private static final int FIRST_LOOK = 2;
    private static final int MAX_READS_PER_LOOK = 64;

    private static final ThreadScoped<QueryRunners> CURRENT = new ThreadScoped<>();

    /** A query and its callbacks. */
    interface Task {

        void run(Turn turn);

        /** Whether no caller waits for the query, so that running the task only releases it. */
        boolean isAbandoned();

        /** Fails the query because the node stops. The task may be running. */
        void abort();
    }

    private final QueryThreads threads;
    private final Executor fallback;
    private final Clock clock;
    private final Runnable onShareReleased = this::onShareReleased;

    // Guarded by this object.
    private final Deque<Task> queued = new ArrayDeque<>(); // bounded by the read slots
    private final Queue<Task> displaced = new ArrayDeque<>(0); // likewise
    private final List<Turn> running = new ArrayList<>();
    private int slow; // of the running turns
    private boolean awaitsShare; // the pool has refused a slow query, and none has ended since
    private boolean takesNewest;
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
            enqueue(task);
            starts = reserveRunner();
        }
        if (starts) {
            startRunner();
        }
        return true;
    }

    private void enqueue(Task task) {
        if (queued.isEmpty()) {
            movedNanos = clock.nanoTime();
        }
        queued.add(task);
    }

    private boolean reserveRunner() {
        if ((queued.isEmpty() && !mayResume()) || isStarting || runners >= threads.perReplica()) {
            return false;
        }
        isStarting = true;
        runners++;
        return true;
    }

    private void startRunner() {
        try {
            threads.executor().execute(this::runSlice);
        } catch (OutOfMemoryError | RejectedExecutionException _) {
            fallback.execute(this::runSlice);
        }
    }

    private void runSlice() {
        CURRENT.run(this, this::runTurns);
    }

    private void runTurns() {
        Turn turn = null;
        try {
            long startNanos = clock.nanoTime();
            turn = next(null, startNanos);
            while (turn != null) {
                turn.task.run(turn);
                long nowNanos = clock.nanoTime();
                if (nowNanos - startNanos >= SLICE_NANOS) {
                    break;
                }
                turn = next(turn, nowNanos);
            }
        } finally {

            endRunner(turn);
        }
    }

    /** @param finished null for a runner that has just started */
    private @Nullable Turn next(@Nullable Turn finished, long nowNanos) {
        Turn turn;
        boolean wasSlow;
        boolean starts;
        synchronized (this) {
            if (finished == null) {
                isStarting = false;
            }
            wasSlow = finish(finished);
            turn = take(nowNanos);
            if (turn != null) {
                running.add(turn);
            }
            starts = reserveRunner();
        }
        afterTurn(wasSlow, starts);
        return turn;
    }

    /** Behind slow queries, the queue may hold many more of them. Every second turn then goes to the newest query. */
    private @Nullable Turn take(long nowNanos) {
        if (mayResume() && tryAddSlow()) {
            Turn resumed = new Turn(displaced.remove());
            resumed.isSlow = true;
            return resumed;
        }
        takesNewest = !takesNewest && !displaced.isEmpty();
        Task task = takesNewest ? queued.pollLast() : queued.pollFirst();
        if (task == null) {
            return null;
        }
        movedNanos = nowNanos;
        return new Turn(task);
    }

    private void endRunner(@Nullable Turn finished) {
        boolean wasSlow;
        boolean starts;
        synchronized (this) {
            wasSlow = finish(finished);
            runners--;
            starts = reserveRunner();
            if (stopped) {
                notifyAll();
            }
        }
        afterTurn(wasSlow, starts);
    }

    /** Returns whether the turn was one of the slow ones. */
    private boolean finish(@Nullable Turn turn) {
        if (turn == null || !running.remove(turn) || !turn.isSlow) {
            return false;
        }
        slow--;
        return true;
    }

    private void afterTurn(boolean wasSlow, boolean starts) {
        if (wasSlow) {
            threads.slowShare().release();
        }
        if (starts) {
            startRunner();
        }
    }

    // --- slow queries ---

    private boolean mayResume() {
        return !displaced.isEmpty() && mayAddSlow();
    }

    private boolean mayAddSlow() {
        return slow < Math.max(1, threads.perReplica() - 1) && !awaitsShare;
    }

    private boolean tryAddSlow() {
        awaitsShare = !threads.slowShare().tryAcquire(onShareReleased);
        slow += awaitsShare ? 0 : 1;
        return !awaitsShare;
    }

    private void onShareReleased() {
        boolean starts;
        synchronized (this) {
            awaitsShare = false;
            starts = reserveRunner();
        }
        if (starts) {
            startRunner();
        }
    }

    /** Counts the turn as slow if the limits allow it. Otherwise it goes on only until a query needs its thread. */
    private synchronized void onSlow(Turn turn) {
        if (turn.isSlow || turn.isDisplaced || !running.contains(turn)) {
            return;
        }
        turn.isSlow = mayAddSlow() && tryAddSlow();
        // Another replica's queue is not visible here, so the pool's limit holds at once.
        turn.isDisplaced = !turn.isSlow && (awaitsShare || (!queued.isEmpty() && !isStarting));
    }

    /** Keeps the task of a displaced turn until it may run as a slow one. Returns false if the node has stopped. */
    synchronized boolean postpone(Task task) {
        if (stopped) {
            return false;
        }
        // The slow queries may last, and an abandoned task holds its read until it has run.
        for (Iterator<Task> others = displaced.iterator(); others.hasNext(); ) {
            Task other = others.next();
            if (other.isAbandoned()) {
                others.remove();
                enqueue(other);
            }
        }
        displaced.add(task);
        return true;
    }

    /** One run of a task. */
    final class Turn {
        private final Task task;
        private boolean isSlow; // written under the runners' lock
        private volatile boolean isDisplaced;

        // A race with a thread that helps the query only moves a look at the clock.
        private int reads;
        private int nextLook = FIRST_LOOK;
        private long startNanos;

        private Turn(Task task) {
            this.task = task;
        }

        /** Called before each read of the query. Returns whether it must give up its thread. */
        boolean onRead() {
            if (++reads - nextLook >= 0) {
                look();
            }
            return isDisplaced;
        }

        private void look() {
            if (startNanos == 0) {
                startNanos = clock.nanoTime();
            } else if (!isSlow && clock.nanoTime() - startNanos >= SLOW_NANOS) {
                onSlow(this);
            }
            nextLook = reads + (reads > 0 && reads < MAX_READS_PER_LOOK ? reads : MAX_READS_PER_LOOK);
        }

        /** Whether {@link #onRead} has stopped the query, whose task must then be {@linkplain #postpone postponed}. */
        boolean isDisplaced() {
            return isDisplaced;
        }
    }

    // --- reports and stopping ---

    /** For how long queries have been queued while none could start. */
    synchronized long blockedNanos() {
        return queued.isEmpty() ? 0 : clock.nanoTime() - movedNanos;
    }

    /** Fails the queued and the running queries, and accepts no more. */
    void stop() {
        List<Task> unfinished = new ArrayList<>();
        synchronized (this) {
            stopped = true;
            running.forEach(turn -> unfinished.add(turn.task));
            unfinished.addAll(displaced);
            displaced.clear();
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
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
