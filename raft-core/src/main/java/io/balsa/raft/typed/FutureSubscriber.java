package io.balsa.raft.typed;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;

/** A subscriber that passes each answer to a function until that returns a result. It takes no answer once its future is done. */
record FutureSubscriber<A, T>(CompletableFuture<T> future, Function<A, Optional<T>> resultOf)
        implements Flow.Subscriber<A> {

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(A answer) {
        if (!future.isDone()) {
            resultOf.apply(answer).ifPresent(future::complete);
        }
    }

    @Override
    public void onError(Throwable failure) {
        future.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        throw new AssertionError("a watch never completes");
    }
}
