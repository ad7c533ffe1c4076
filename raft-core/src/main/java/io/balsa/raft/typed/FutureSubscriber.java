package io.balsa.raft.typed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A subscriber that passes on answers, null included, and a failure, but nothing once its future is done. */
record FutureSubscriber<A, T>(
        CompletableFuture<T> future, BiConsumer<A, CompletableFuture<T>> onAnswer, Consumer<Throwable> onFailure)
        implements Flow.Subscriber<A> {

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(A answer) {
        if (!future.isDone()) {
            onAnswer.accept(answer, future);
        }
    }

    @Override
    public void onError(Throwable failure) {
        try {
            if (!future.isDone()) {
                onFailure.accept(failure);
            }
        } finally {
            future.completeExceptionally(failure);
        }
    }

    @Override
    public void onComplete() {
        throw new AssertionError("a watch never completes");
    }
}
