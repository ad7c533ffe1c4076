package io.balsa.raft.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chains futures so that failures stay unwrapped and cancellation reaches the request. */
final class Futures {

    private Futures() {}

    /** Calls the action with the value, or with the unwrapped failure. */
    static <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        var _ = future.whenComplete((value, failure) -> action.accept(
                value,
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure));
    }

    /** Cancels the request once the result is complete, for whatever reason. */
    static void cancelAfter(CompletableFuture<?> result, CompletableFuture<?> request) {
        var _ = result.handle((_, _) -> !request.isDone() && request.cancel(false));
    }

    static <S, T> CompletableFuture<T> map(CompletableFuture<S> request, Function<S, T> function) {
        CompletableFuture<T> result = new CompletableFuture<>();
        whenDone(request, (value, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            try {
                result.complete(function.apply(value));
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        cancelAfter(result, request);
        return result;
    }

    /** Starts a request, and turns an exception into a failed future. */
    static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> request) {
        try {
            return request.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
