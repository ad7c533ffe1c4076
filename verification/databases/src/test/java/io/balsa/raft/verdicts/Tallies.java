package io.balsa.raft.verdicts;

import io.balsa.raft.TimedStateMachine;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One node's build of a program that counts its commands by name, so that a write that is lost, kept or repeated shows. A command's name says
 * how it fails after it was counted.
 */
final class Tallies {

    /** The counts in a database. */
    interface Rows {
        void add(String name);

        Map<String, Long> all();

        /** What the driver throws if the disk cannot be written. */
        Exception diskError();
    }

    final AtomicInteger runs = new AtomicInteger();
    final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    volatile boolean isCorrected;
    volatile String timer = "throw";

    /** Returns null for the command {@code null}. */
    @Nullable
    String execute(Rows rows, String name) {
        runs.incrementAndGet();
        for (int left = name.equals("nothing") ? 0 : name.equals("large") ? 100 : 1; left > 0; left--) {
            rows.add(name);
        }
        if (name.equals("block")) {
            blocked.complete(true);
            unblocked.join();
        }
        return switch (isCorrected ? "" : name) {
            case "throw", "nothing", "large" -> throw new ArithmeticException();
            case "assert" -> throw new AssertionError();
            case "overflow" -> String.valueOf(depth(0));
            case "disk" -> throw Tallies.<RuntimeException>unchecked(rows.diskError());
            case "null" -> null;
            default -> name;
        };
    }

    private static long depth(long from) {
        return from < 0 ? 0 : 1 + depth(from + 1);
    }

    @SuppressWarnings("unchecked") // the adapters declare their drivers' exceptions
    private static <E extends Exception> RuntimeException unchecked(Exception failure) throws E {
        throw (E) failure;
    }

    /** The command {@code schedule} sets a timer that is due at once. */
    static long nextDeadline(Map<String, Long> counts) {
        return counts.containsKey("schedule") && !counts.containsKey("expired") ? 1 : TimedStateMachine.NO_DEADLINE;
    }

    void advance(Rows rows) {
        if (nextDeadline(rows.all()) != TimedStateMachine.NO_DEADLINE) {
            rows.add("expired");
            var _ = execute(rows, timer);
        }
    }
}
