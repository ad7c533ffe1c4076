package io.balsa.raft.internal.shared.adapter;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the changes of a {@link ChangeScope}. A change belongs to the thread that has opened it, its <em>runner</em>. Any other thread
 * can only wait for its end (ADR 216). Thread-safe.
 */
public final class ChangeThreads {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_COUNTED_NANOS = 10 * MAX_PAUSE_NANOS; // so that a pause of the JVM does not count
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AtomicLong change = new AtomicLong(); // odd while a change is open
    private final Map<Thread, String> waiters = new ConcurrentHashMap<>();
    private @Nullable Thread runner; // published by the change's number
    private volatile BooleanSupplier isApplyThread = () -> false;
    private volatile @Nullable IllegalStateException misuse;

    ChangeThreads() {}

    /** Sets the test of whether a thread is running the replica's changes and queries. Called before the agents start. */
    public void setApplyThread(BooleanSupplier test) {
        isApplyThread = test;
    }

    void open() {
        runner = Thread.currentThread();
        advance(1);
    }

    /** Ends the open change and opens the next. */
    void next() {
        requireNoMisuse();
        advance(2);
    }

    void close() {
        runner = null;
        advance(1);
        requireNoMisuse();
    }

    private void advance(int amount) {
        change.setRelease(change.getPlain() + amount);
    }

    /** Makes the open change end with this exception, even if the application catches it. Returns the exception. */
    public IllegalStateException stop(IllegalStateException cause) {
        misuse = cause;
        return cause;
    }

    /** Whether {@link #stop} has ended a change. */
    public boolean isStopped() {
        return misuse != null;
    }

    void resume() {
        misuse = null;
    }

    private void requireNoMisuse() {
        IllegalStateException cause = misuse;
        if (cause != null) {
            throw new IllegalStateException(cause.getMessage(), cause); // with both threads' stacks
        }
    }

    /** The number of the open change, or a number that no change has. */
    public long change() {
        return change.get();
    }

    /** Whether this thread has opened a change. */
    @SuppressWarnings("ReferenceEquality") // a thread's identity
    public boolean isRunner() {
        return runner == Thread.currentThread();
    }

    public boolean isApplyThread() {
        return isApplyThread.getAsBoolean();
    }

    public boolean isOpen(long number) {
        return (number & 1) == 1 && change.get() == number;
    }

    /**
     * Waits until this change has ended, which proves that it did not need this thread. If it does need it, both threads hang, and the
     * report of the stall names them. An interrupt does not end the wait, because a command could catch the resulting exception and go on.
     *
     * @param use what this thread is about to do
     */
    public void awaitEnd(long number, String use) {
        await(number, use, Long.MAX_VALUE);
    }

    /** Like {@link #awaitEnd}, before a write that is wrong either way. It stops the node if the change stays blocked, not if it computes. */
    void awaitEndOrStop(long number, String use) {
        await(number, use, PATIENCE_NANOS);
    }

    private void await(long number, String use, long patienceNanos) {
        if (!isOpen(number) || isRunner()) {
            return;
        }
        boolean wasInterrupted = false;
        long blockedNanos = 0; // less the time for which the runner has run
        waiters.put(Thread.currentThread(), use);
        try {
            for (long pause = FIRST_PAUSE_NANOS; isOpen(number); ) {
                requireNoMisuse();
                wasInterrupted |= Thread.interrupted();
                long startNanos = System.nanoTime();
                LockSupport.parkNanos(pause);
                long nanos = Math.min(System.nanoTime() - startNanos, MAX_COUNTED_NANOS);
                Thread owner = runner;
                if (owner == null || owner.getState() == Thread.State.RUNNABLE) {
                    blockedNanos = Math.max(0, blockedNanos - nanos);
                } else {
                    blockedNanos += nanos;
                    if (blockedNanos > patienceNanos && isOpen(number)) {
                        throw stop(blocks(owner, use));
                    }
                }
                pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
            }
        } finally {
            waiters.remove(Thread.currentThread());
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs a read that waits for a lock of the open change by itself, and lists this thread meanwhile. */
    <T> T asWaiter(String use, Supplier<T> read) {
        if (!isOpen(change()) || isRunner()) {
            return read.get();
        }
        waiters.put(Thread.currentThread(), use);
        try {
            return read.get();
        } finally {
            waiters.remove(Thread.currentThread());
        }
    }

    /** The threads that wait for a change, with what each is about to do. */
    public Map<Thread, String> waiters() {
        return Map.copyOf(waiters);
    }

    private static IllegalStateException blocks(Thread owner, String use) {
        return new IllegalStateException(use + " on thread \""
                + Thread.currentThread().getName()
                + "\", but the state belongs to thread \"" + owner.getName() + "\", which has been blocked in the state"
                + " machine for three seconds. Do this on the thread on which the node calls the state machine, without"
                + " a parallel stream or an executor, or in RaftNode.read. Then restart the node, and do not skip the"
                + " command (docs/guides/tables.md#threads)");
    }
}
