package io.balsa.raft.benchmarks.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Repeats failed requests, so that a refusal counts as time and not as a result. */
public final class Retries {

    private static final int MAX_ATTEMPTS = 3000;
    private static final Executor PAUSE = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

    private Retries() {}

    /** Completes with the first success, or fails after at least a minute of failures. */
    public static CompletableFuture<?> untilSuccess(Supplier<CompletableFuture<?>> request) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        attempt(request, MAX_ATTEMPTS, done);
        return done;
    }

    private static void attempt(Supplier<CompletableFuture<?>> request, int left, CompletableFuture<Boolean> done) {
        var _ = request.get().whenComplete((result, failure) -> {
            if (failure == null) {
                done.complete(true);
            } else if (left == 1) {
                done.completeExceptionally(failure);
            } else {
                PAUSE.execute(() -> attempt(request, left - 1, done));
            }
        });
    }
}
