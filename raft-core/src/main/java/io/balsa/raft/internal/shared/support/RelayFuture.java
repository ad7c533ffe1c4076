package io.balsa.raft.internal.shared.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A future that stands for one request, or for its latest attempt, and passes its caller's deadline on. An ordinary stage does not, because
 * other callers may wait for its source without a deadline. Thread-safe.
 */
public class RelayFuture<T extends @Nullable Object> extends OwnedFuture<T> {

    private volatile @Nullable OwnedFuture<?> request;

    /** A new future that the caller completes from a callback of the request. */
    public static <T extends @Nullable Object> RelayFuture<T> of(CompletableFuture<?> request) {
        RelayFuture<T> future = new RelayFuture<>();
        future.relay(request);
        return future;
    }

    /** A new future with the deadline of this timeout, but with no timer. The caller's own timeout replaces it. */
    public static <T extends @Nullable Object> RelayFuture<T> within(Duration timeout) {
        RelayFuture<T> future = new RelayFuture<>();
        future.setDeadline(Deadline.of(timeout.toNanos()));
        return future;
    }

    /** Records that this future now waits for this request. */
    public final void relay(CompletableFuture<?> next) {
        dependOn(next);
        request = next instanceof OwnedFuture<?> owned ? owned : null;
        passDeadline();
    }

    /** Cancels a request when this future completes before it, as by a timeout. */
    public final void withdrawWhenDone(CompletableFuture<?> sent) {
        var _ = handle((_, _) -> !sent.isDone() && sent.cancel(false));
    }

    @Override
    final void setDeadline(Deadline next) {
        super.setDeadline(next);
        passDeadline();
    }

    /** Once the caller has left, a session retries only to learn the outcome, which has no deadline. */
    private void passDeadline() {
        Deadline own = deadline();
        OwnedFuture<?> current = request;
        if (own != null && current != null && !isDone()) {
            current.setDeadline(own);
        }
    }
}
