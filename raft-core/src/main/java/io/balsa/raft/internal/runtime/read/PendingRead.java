package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.request.Completer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A read and its caller's future.
 *
 * @param query runs on the apply thread and receives the read index
 * @param onDone runs once, before the future completes
 * @param minIndex the caller's lower bound on the applied index
 * @param lease whether a leader lease may replace ReadIndex
 * @param encoded the same query in a form that can run on a view; null if it must run on the apply thread
 */
public record PendingRead<T>(
        LongFunction<T> query,
        CompletableFuture<T> future,
        Runnable onDone,
        long minIndex,
        boolean lease,
        @Nullable EncodedQuery<T> encoded) {

    /** A read that must run on the apply thread. */
    public PendingRead(
            LongFunction<T> query, CompletableFuture<T> future, Runnable onDone, long minIndex, boolean lease) {
        this(query, future, onDone, minIndex, lease, null);
    }

    /** Runs a form of the query, and completes the future if the condition still holds afterwards. Returns whether it did. */
    public boolean serveIf(LongFunction<T> form, BooleanSupplier holds, long index, Completer completer) {
        if (future instanceof ReadSlots.Slot<T> slot) {
            slot.onStart();
        }
        T result;
        try {
            result = form.apply(index);
        } catch (Throwable e) { // an exception reveals the state just as a result does
            if (!holds.getAsBoolean()) {
                return false;
            }
            onDone.run();
            completer.fail(future, e);
            return true;
        }
        if (!holds.getAsBoolean()) {
            return false;
        }
        onDone.run();
        completer.complete(future, result);
        return true;
    }

    public void fail(RaftException failure, Completer completer) {
        onDone.run();
        completer.fail(future, failure);
    }

    /** A copy of this read that a majority must confirm. */
    PendingRead<T> withoutLease() {
        return new PendingRead<>(query, future, onDone, minIndex, false, encoded);
    }
}
