package io.balsa.raft.cli.common;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints how many groups one phase of a command has handled: at its start, at most once a second, and at its end. */
public final class GroupProgress {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final @Nullable Consumer<String> printer;
    private long lastNanos;
    private long total;
    private long done;

    GroupProgress(@Nullable Consumer<String> printer) {
        this.printer = printer;
    }

    public static GroupProgress silent() {
        return new GroupProgress(null);
    }

    public boolean isShown() {
        return printer != null;
    }

    /** Starts the phase. More groups may turn up than are expected. */
    public void expect(long groups) {
        total = groups;
        print();
    }

    public void advance() {
        reach(done + 1);
    }

    public void reach(long groups) {
        done = groups;
        if (System.nanoTime() - lastNanos >= INTERVAL_NANOS) {
            print();
        }
    }

    public void finish() {
        print();
    }

    private void print() {
        lastNanos = System.nanoTime();
        if (printer != null) {
            printer.accept(done + " of " + Math.max(done, total) + " groups");
        }
    }
}
