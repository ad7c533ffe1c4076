package io.balsa.raft.transport.http.support;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds the threads on which the JDK's HTTP client and server do their I/O. Each client and server has one such thread,
 * never restarts it, and offers no way to ask whether it is alive. A thread inherits the group of its creator, so this
 * class starts clients and servers on a thread of a dedicated group.
 *
 * <p>Thread-safe.
 */
public final class JdkThreads {

    /**
     * The result of an action and the I/O threads that it started. The list is empty if this JDK names those threads
     * differently.
     */
    public record Started<T>(T value, List<Thread> threads) {}

    private static final ThreadGroup GROUP = new ThreadGroup("raft-http");
    private static final Pattern NAMES = Pattern.compile("HTTP-Dispatcher|HttpClient-\\d+-SelectorManager");

    private JdkThreads() {}

    /** Runs a short action that starts a client or server, and rethrows what it throws. */
    public static synchronized <T> Started<T> startedBy(Supplier<T> action) {
        List<Thread> before = alive();
        try {
            T value = CompletableFuture.supplyAsync(action, work -> new Thread(GROUP, work, "raft-http-start").start())
                    .join();
            return new Started<>(
                    value,
                    alive().stream().filter(thread -> !before.contains(thread)).toList());
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Describes the first of these threads that has died. */
    public static Optional<String> failureOf(List<Thread> threads) {
        return threads.stream()
                .filter(thread -> !thread.isAlive())
                .findFirst()
                .map(thread -> "the JDK's thread " + thread.getName() + " has died, possibly of an OutOfMemoryError");
    }

    private static List<Thread> alive() {
        for (int capacity = 64; ; capacity *= 2) {
            Thread[] threads = new Thread[capacity];
            int count = GROUP.enumerate(threads);
            if (count < capacity) {
                return Arrays.stream(threads, 0, count)
                        .filter(thread -> NAMES.matcher(thread.getName()).matches())
                        .toList();
            }
        }
    }
}
