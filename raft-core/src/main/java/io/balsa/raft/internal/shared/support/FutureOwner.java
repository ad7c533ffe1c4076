package io.balsa.raft.internal.shared.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** What completes an {@link OwnedFuture}. */
@FunctionalInterface
public interface FutureOwner {

    /** Stands for a wait that the calling thread only considers, so an owner must not remember it. */
    Future<?> HYPOTHETICAL = new CompletableFuture<>();

    @SuppressWarnings("ReferenceEquality") // a marker
    static boolean isHypothetical(Future<?> awaited) {
        return awaited == HYPOTHETICAL;
    }

    /** Called before the calling thread waits for the future. Returns whether this owner could then never complete it. */
    boolean wouldDeadlock(Future<?> awaited);
}
