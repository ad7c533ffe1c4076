package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.shared.access.Completion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Completes users' futures on the callback executor. */
public record Completer(Executor executor, Probe probe) {

    /** The default executor: the completing thread runs the callbacks. */
    public static final Executor DIRECT = Runnable::run;

    @SuppressWarnings("ReferenceEquality") // DIRECT is a marker
    public static Completer of(NodeParts parts, Probe probe) {
        Executor callbacks = parts.callbackExecutor();
        return new Completer(callbacks == DIRECT ? DIRECT : parts.loader().on(callbacks), probe);
    }

    public <T> void complete(CompletableFuture<T> future, T value) {
        if (isDirect(future)) {
            future.complete(value);
        } else {
            run(() -> future.complete(value));
        }
    }

    public void fail(CompletableFuture<?> future, Throwable failure) {
        if (failure instanceof ProposalRefusedException refused) {
            probe.onRefused(refused.reason());
        }
        if (isDirect(future)) {
            future.completeExceptionally(failure);
        } else {
            run(() -> future.completeExceptionally(failure));
        }
    }

    @SuppressWarnings("ReferenceEquality") // DIRECT is a marker
    private boolean isDirect(CompletableFuture<?> future) {
        return executor == DIRECT
                || (future instanceof RequestFuture<?> request && request.completion() == Completion.DIRECT);
    }

    private void run(Runnable completion) {
        try {
            executor.execute(completion);
        } catch (Throwable _) {
            // The executor is closed or broken; the future must still complete.
            completion.run();
        }
    }
}
