package io.balsa.raft.cli.common;

import io.balsa.raft.storage.file.StoreInspection;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Prints the progress of a scan or copy: at most once a second, and once at its end. */
public final class ByteProgress implements StoreInspection.Progress {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double MIB = 1 << 20;

    private final String program;
    private final PrintWriter err;
    private final LongSupplier nanoTime;
    private long lastNanos;
    private boolean finished;

    public ByteProgress(String program, PrintWriter err, LongSupplier nanoTime) {
        this.program = program;
        this.err = err;
        this.nanoTime = nanoTime;
        this.lastNanos = nanoTime.getAsLong();
    }

    @Override
    public void read(long bytes, long total) {
        long now = nanoTime.getAsLong();
        if (bytes == total ? !finished : now - lastNanos >= INTERVAL_NANOS) {
            lastNanos = now;
            finished = bytes == total;
            String outOf = total > 0 ? " of " + mebibytes(total) + " MiB (" + 100 * bytes / total + "%)" : " MiB";
            err.println(program + ": " + mebibytes(bytes) + outOf);
            err.flush();
        }
    }

    private static long mebibytes(long bytes) {
        return (long) Math.ceil(bytes / MIB);
    }
}
