package io.balsa.raft.remote.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** An admitted request of the application. The client's thread finishes it exactly once. */
final class Call<T> {

    final CompletableFuture<T> future = new CompletableFuture<>();
    final byte[] payload;
    final long deadlineNanos;
    int failures;
    private final IntConsumer release;

    Call(byte[] payload, long deadlineNanos, IntConsumer release) {
        this.payload = payload;
        this.deadlineNanos = deadlineNanos;
        this.release = release;
    }

    /** Whether the deadline has passed or the application has cancelled. */
    boolean isOver(long nowNanos) {
        return nowNanos - deadlineNanos >= 0 || future.isDone();
    }

    void complete(T value) {
        release.accept(payload.length); // first, so that a callback can use the freed capacity
        future.complete(value);
    }

    void fail(Throwable failure) {
        release.accept(payload.length);
        future.completeExceptionally(failure);
    }
}
