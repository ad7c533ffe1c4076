package io.balsa.raft.cli.common;

import java.io.Console;
import java.io.PrintWriter;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Prints a progress line at doubling intervals until closed. */
public final class StillWorking implements AutoCloseable {

    /** A command that runs until the user stops it, and so needs no progress line. */
    public interface Endless {}

    private final String program;
    private final PrintWriter err;
    private final ScheduledExecutorService timer;

    private StillWorking(String program, PrintWriter err) {
        this.program = program;
        this.err = err;
        timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "balsa-still-working");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Starts printing to {@code err}. */
    public static StillWorking on(String program, PrintWriter err) {
        StillWorking working = new StillWorking(program, err);
        working.sayAfter(1, 1);
        return working;
    }

    private void sayAfter(long wait, long total) {
        var unused = timer.schedule(
                () -> {
                    err.println(program + ": still working after " + total + " s");
                    err.flush();
                    sayAfter(total, 2 * total);
                },
                wait,
                TimeUnit.SECONDS);
    }

    /** Whether the process runs in a terminal. Progress reports are for people, not for files. */
    @SuppressWarnings("SystemConsoleNull") // the code below handles the change in JDK 22
    public static boolean hasTerminal() {
        Console console = System.console();
        if (console == null) {
            return false;
        }
        try { // from JDK 22 on, a console may exist without a terminal, so ask Console.isTerminal
            return Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
