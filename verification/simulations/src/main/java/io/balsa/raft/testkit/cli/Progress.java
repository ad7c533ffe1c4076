package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.sweep.SweepResult;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Help.Ansi;

/** Prints a sweep's progress: one updating line on a terminal, otherwise a line every ten seconds. */
final class Progress {

    private static final long INTERVAL_NANOS = 10_000_000_000L;
    private static final String ERASE_LINE = "\r\033[K";

    private final PrintWriter err;
    private final long count;
    private final boolean terminal;
    private long lastShownNanos;
    private boolean isLineShown;

    Progress(PrintWriter err, long count) {
        this(err, count, Ansi.AUTO.enabled());
    }

    Progress(PrintWriter err, long count, boolean terminal) {
        this.err = err;
        this.count = count;
        this.terminal = terminal;
    }

    synchronized void show(SweepResult soFar) {
        if (terminal) {
            err.print(ERASE_LINE + line(soFar));
            isLineShown = true;
        } else if (soFar.wallNanos() - lastShownNanos >= INTERVAL_NANOS) {
            lastShownNanos = soFar.wallNanos();
            err.println(line(soFar));
        }
        err.flush();
    }

    /** Erases the line, so that other output can be printed. */
    synchronized void clear() {
        if (isLineShown) {
            err.print(ERASE_LINE);
            err.flush();
            isLineShown = false;
        }
    }

    private String line(SweepResult soFar) {
        return String.format(
                Locale.ROOT,
                "%d of %d seeds, %.0f s, %d violations, %.0f simulated s per s",
                soFar.seeds(),
                count,
                soFar.wallNanos() / 1e9,
                soFar.failures().size(),
                soFar.speed());
    }
}
