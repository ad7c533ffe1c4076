package io.balsa.raft.runtime.state;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Distinguishes a thread that works for a command, such as a worker of its parallel stream, from a thread that only runs at the same time
 * (ADR 195). A command cannot end without its helper. The asking thread therefore waits until the command either ends or blocks.
 */
final class HelperThreads {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    // A command that sleeps or computes may be polling for its helper, and must not do so for ever.
    private static final long SLEEP_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RUN_PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private HelperThreads() {}

    /** Returns true once the runner seems to wait for this thread, and false once its change has ended. */
    static boolean isAwaitedBy(Thread runner, BooleanSupplier isOpen) {
        long startNanos = System.nanoTime();
        for (long pause = FIRST_PAUSE_NANOS; ; pause = Math.min(2 * pause, MAX_PAUSE_NANOS)) {
            boolean waits = waits(runner, System.nanoTime() - startNanos);
            if (!isOpen.getAsBoolean()) { // second, because an idle apply thread waits too
                return false;
            } else if (waits) {
                return true;
            }
            LockSupport.parkNanos(pause);
        }
    }

    private static boolean waits(Thread runner, long waitedNanos) {
        return switch (runner.getState()) {
            case WAITING, BLOCKED -> true;
            case TIMED_WAITING -> LockSupport.getBlocker(runner) != null || waitedNanos > SLEEP_PATIENCE_NANOS;
            default -> waitedNanos > RUN_PATIENCE_NANOS;
        };
    }
}
