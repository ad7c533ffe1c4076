package io.balsa.raft.coordination;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Passes every item of a publisher to a listener, until the publisher ends or the future is cancelled. */
record ListenerSubscriber<T>(Consumer<? super T> listener, CompletableFuture<Void> done) implements Flow.Subscriber<T> {

    static <T> CompletableFuture<Void> subscribe(Flow.Publisher<T> publisher, Consumer<? super T> listener) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        publisher.subscribe(new ListenerSubscriber<T>(Objects.requireNonNull(listener, "listener"), done));
        return done;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        Futures.whenDone(done, (_, _) -> subscription.cancel());
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(T item) {
        listener.accept(item);
    }

    @Override
    public void onError(Throwable failure) {
        done.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        done.complete(null);
    }
}
