package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.internal.shared.support.OwnedFuture;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Futures that wait for one event, in arrival order. A future that is cancelled or times out is forgotten. Thread-safe. */
public final class Waiters<T> {

    private volatile @Nullable Set<CompletableFuture<T>> futures; // null while it is empty, as it nearly always is

    @SuppressWarnings("UndefinedEquals") // created here, and compared by identity
    public synchronized CompletableFuture<T> add() {
        CompletableFuture<T> future = new OwnedFuture<>();
        var _ = future.whenComplete((_, _) -> remove(future));
        Set<CompletableFuture<T>> all = futures == null ? new LinkedHashSet<>() : futures;
        all.add(future);
        futures = all;
        return future;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // created here, and compared by identity
    private synchronized void remove(CompletableFuture<T> future) {
        Set<CompletableFuture<T>> all = futures;
        if (all != null && all.remove(future) && all.isEmpty()) {
            futures = null;
        }
    }

    /** Takes no lock: the consensus agent asks in every cycle. */
    public boolean isEmpty() {
        return futures == null;
    }

    public synchronized List<CompletableFuture<T>> takeAll() {
        Set<CompletableFuture<T>> all = futures;
        futures = null;
        return all == null ? List.of() : List.copyOf(all);
    }
}
