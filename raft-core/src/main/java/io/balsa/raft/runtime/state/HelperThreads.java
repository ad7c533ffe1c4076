package io.balsa.raft.runtime.state;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountedCompleter;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a thread that works for a command, such as a worker of its parallel stream, from a thread that only runs at the same time
 * (ADR 195). A command cannot end without its helper. The asking thread therefore watches the command until it either ends or waits.
 */
final class HelperThreads {

    enum Verdict {
        /** The command waits or polls for another thread's work, or runs a parallel stream and the asking thread is a pool's worker. */
        HELPER,
        /** The command has ended. */
        UNRELATED,
        /** The command goes on, and may be spinning for the asking thread or need a lock that this thread holds. */
        UNCLEAR
    }

    private enum Activity {
        AWAITS_WORK(0),
        AWAITS_LOCK(10),
        SLEEPS(100),
        RUNS(30_000);

        private final long patienceNanos;

        Activity(long patienceMillis) {
            patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMillis);
        }
    }

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_CAUSES = 32; // causes can form a cycle

    private HelperThreads() {}

    /** Judges the calling thread, which may take as long as the runner's change stays open. */
    static Verdict judge(Thread runner, BooleanSupplier isOpen) {
        Map<Activity, Long> spentNanos = new EnumMap<>(Activity.class);
        boolean mayBeInStream = ForkJoinTask.inForkJoinPool();
        for (long pause = FIRST_PAUSE_NANOS; ; pause = Math.min(2 * pause, MAX_PAUSE_NANOS)) {
            Activity activity = activityOf(runner);
            boolean helps = activity == Activity.AWAITS_WORK;
            if (!helps && mayBeInStream && pause == MAX_PAUSE_NANOS) { // late and once, because it pauses the runner
                mayBeInStream = false;
                helps = isInTask(ForkJoinTask.class, runner.getStackTrace());
            }
            if (!isOpen.getAsBoolean()) { // second, because an idle apply thread waits too
                return Verdict.UNRELATED;
            } else if (helps) {
                return Verdict.HELPER;
            } else if (spentNanos.merge(activity, pause, Long::sum) > activity.patienceNanos) {
                return activity == Activity.SLEEPS ? Verdict.HELPER : Verdict.UNCLEAR;
            }
            LockSupport.parkNanos(pause);
        }
    }

    private static Activity activityOf(Thread runner) {
        Object before = LockSupport.getBlocker(runner);
        Thread.State state = runner.getState();
        Object blocker = LockSupport.getBlocker(runner);
        if (state == Thread.State.BLOCKED || isLock(before) || isLock(blocker)) {
            return Activity.AWAITS_LOCK;
        } else if (state == Thread.State.TIMED_WAITING && blocker == null) {
            return isInObjectWait(runner.getStackTrace()) ? Activity.AWAITS_WORK : Activity.SLEEPS;
        }
        return state == Thread.State.RUNNABLE ? Activity.RUNS : Activity.AWAITS_WORK;
    }

    private static boolean isLock(@Nullable Object blocker) {
        return blocker != null
                && !(blocker instanceof Condition)
                && blocker.getClass().getPackageName().equals(Lock.class.getPackageName());
    }

    /** That includes {@code Thread.join}. */
    private static boolean isInObjectWait(StackTraceElement[] stack) {
        return stack.length > 0 && stack[0].getClassName().equals(Object.class.getName());
    }

    private static boolean isInTask(Class<?> type, StackTraceElement[] stack) {
        return Arrays.stream(stack).anyMatch(frame -> frame.getClassName().equals(type.getName()));
    }

    /** The frames above the call with which this package has started a built command. */
    private static StackTraceElement[] insideCommand(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .takeWhile(frame -> !frame.getClassName().startsWith(HelperThreads.class.getPackageName()))
                .toArray(StackTraceElement[]::new);
    }

    /**
     * A parallel stream throws while its other workers go on, and those must not write into a later command. This method waits until
     * their pool is idle or, since the pool may have other work, until no helper has written for a while.
     *
     * @param isBuilt whether a wrapper has built the failed command. A stream around that command has not failed, and does not count.
     * @param pool null for the common pool
     * @return the pool, if it was still busy when the wait ended
     */
    static Optional<ForkJoinPool> awaitWorkers(
            Throwable failure, boolean isBuilt, @Nullable ForkJoinPool pool, LongSupplier writes) {
        ForkJoinPool workers = pool == null ? ForkJoinPool.commonPool() : pool;
        // If a wrapper runs the whole command as a pool's task, only the class of a stream's tasks shows that there are
        // other workers.
        Class<?> task = ForkJoinTask.inForkJoinPool() ? CountedCompleter.class : ForkJoinTask.class;
        if (workers.isQuiescent()
                || Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .map(Throwable::getStackTrace)
                        .noneMatch(stack -> isInTask(task, isBuilt ? insideCommand(stack) : stack))) {
            return Optional.empty();
        }
        long seen = writes.getAsLong();
        for (long sinceNanos = System.nanoTime(); !workers.isQuiescent(); ) {
            LockSupport.parkNanos(workers, MAX_PAUSE_NANOS); // with a blocker, so that the workers count as helpers
            if (writes.getAsLong() != seen) {
                seen = writes.getAsLong();
                sinceNanos = System.nanoTime();
            } else if (System.nanoTime() - sinceNanos > QUIET_NANOS) {
                return Optional.of(workers);
            }
        }
        return Optional.empty();
    }
}
