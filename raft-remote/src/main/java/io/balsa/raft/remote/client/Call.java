package io.balsa.raft.remote.client;

import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.typed.FollowUp;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An admitted request of the application. The client's thread finishes it exactly once. */
final class Call<T> {

    final OwnedFuture<T> future = new OwnedFuture<>();
    final byte[] payload;
    final long deadlineNanos;
    int failures;

    /** Whether the command must not wait behind the client's other commands. */
    boolean isUrgent;

    /** Travels with the first attempt of a command. */
    @Nullable
    FollowUp followUp;

    private final Quota.Share share;
    private final Executor callbacks;

    Call(byte[] payload, long deadlineNanos, Quota.Share share, Executor callbacks) {
        this.payload = payload;
        this.deadlineNanos = deadlineNanos;
        this.share = share;
        this.callbacks = callbacks;
    }

    /** Whether the deadline has passed or the application has cancelled. */
    boolean isOver(long nowNanos) {
        return nowNanos - deadlineNanos >= 0 || future.isDone();
    }

    void complete(T value) {
        callbacks.execute(() -> {
            share.release(payload.length); // first, so that a callback can use the freed capacity
            future.complete(value);
        });
    }

    void fail(Throwable failure) {
        callbacks.execute(() -> {
            share.release(payload.length);
            future.completeExceptionally(failure);
        });
    }
}
