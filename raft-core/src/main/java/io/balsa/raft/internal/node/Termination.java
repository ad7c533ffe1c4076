package io.balsa.raft.internal.node;

import io.balsa.raft.internal.runtime.request.Waiters;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** How a node ended. Each caller gets a future of its own, which fails with the unwrapped cause. Thread-safe. */
public final class Termination {

    private final CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
    private final Waiters<Void> waiters = new Waiters<>();

    public CompletableFuture<Void> await() {
        CompletableFuture<Void> future = waiters.add();
        if (outcome.isDone()) {
            deliver(future);
        }
        return future;
    }

    /** Records how the node ended. Only the first call sets the outcome. */
    public void complete(Optional<Throwable> failure) {
        outcome.complete(failure);
        waiters.takeAll().forEach(this::deliver);
    }

    private void deliver(CompletableFuture<Void> future) {
        outcome.join().ifPresentOrElse(future::completeExceptionally, () -> future.complete(null));
    }
}
