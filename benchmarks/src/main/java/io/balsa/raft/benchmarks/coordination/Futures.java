package io.balsa.raft.benchmarks.coordination;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** Waits for requests, and reports their failures as the harness expects: with an {@link IllegalStateException}. */
final class Futures {

    static final long TIMEOUT_SECONDS = 60;

    private static final int WINDOW = 1024;

    private Futures() {}

    static <T> T await(CompletableFuture<T> request) {
        try {
            return request.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("a request failed: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a request", e);
        }
    }

    /** Runs a request for each number below {@code count}, with a limited number outstanding. */
    static void forEach(int count, IntFunction<CompletableFuture<?>> request) {
        Deque<CompletableFuture<?>> outstanding = new ArrayDeque<>();
        for (int number = 0; number < count; number++) {
            outstanding.add(request.apply(number));
            if (outstanding.size() == WINDOW) {
                await(outstanding.remove());
            }
        }
        outstanding.forEach(Futures::await);
    }
}
