package io.balsa.raft.cli.common;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Prints what a command waits for, once a wait has lasted three seconds, and then at doubling intervals of up to a minute (ADR 263).
 * It has its own thread, and prints nothing after it is closed.
 */
final class WaitReporter implements AutoCloseable {

    private static final Duration QUIET = Duration.ofSeconds(3);
    private static final long LONGEST_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long CHECK_MILLIS = 250;
    private static final int MAX_REASONS = 4;

    private final String program;
    private final PrintWriter err;
    private final ClusterOptions options;
    private final long beganNanos = System.nanoTime();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "balsa-wait-reporter");
        thread.setDaemon(true);
        return thread;
    });
    private long intervalNanos;
    private long printedNanos = beganNanos;

    private WaitReporter(String program, PrintWriter err, ClusterOptions options) {
        this.program = program;
        this.err = err;
        this.options = options;
    }

    /** Starts to report the waits of the command that has these options. */
    static WaitReporter start(String program, PrintWriter err, ClusterOptions options) {
        WaitReporter reporter = new WaitReporter(program, err, options);
        var _ = reporter.timer.scheduleWithFixedDelay(
                reporter::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return reporter;
    }

    private synchronized void check() {
        List<String> reasons = options.waitsLasting(QUIET);
        long nowNanos = System.nanoTime();
        if (reasons.isEmpty()) {
            intervalNanos = 0;
        } else if (nowNanos - printedNanos >= intervalNanos && !timer.isShutdown()) {
            printedNanos = nowNanos;
            intervalNanos = Math.clamp(2 * intervalNanos, QUIET.toNanos(), LONGEST_INTERVAL_NANOS);
            err.println(program + ": still waiting after " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - beganNanos)
                    + " s: " + ShellText.escaped(Hints.addedTo(summary(reasons))));
            err.flush();
        }
    }

    private static String summary(List<String> reasons) {
        int shown = Math.min(reasons.size(), MAX_REASONS);
        return String.join("; ", reasons.subList(0, shown))
                + (shown < reasons.size() ? "; and " + (reasons.size() - shown) + " more" : "");
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
    }
}
