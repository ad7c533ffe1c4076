package io.balsa.raft.internal.shared.access;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.internal.shared.support.SharedThreads;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch through an application's wrapper of a node: a read, a wait for the node's signal, and a second read. Cancelling it withdraws the
 * current step. Every answer comes from a read that the wrapper sees, and the node behind it only signals when to read again. If the wrapper
 * changes the query or its answer, that signal is useless, so the caller must poll (ADR 154).
 */
final class WrappedWatch extends CompletableFuture<Optional<byte[]>> implements PendingWatch {

    private final ContextLoader loader = ContextLoader.current();
    private final RaftNode wrapper;
    private final NodeAccess node;
    private final ReadPolicy policy;
    private final long minIndex;
    private final Optional<QueryHandler> handler;
    private final byte[] query;
    private final byte[] knownDigest;
    private volatile boolean taken;
    private volatile @Nullable CompletableFuture<?> step;

    WrappedWatch(
            RaftNode wrapper,
            NodeAccess node,
            ReadPolicy policy,
            long minIndex,
            Optional<QueryHandler> handler,
            byte[] query,
            byte[] knownDigest) {
        this.wrapper = wrapper;
        this.node = node;
        this.policy = policy;
        this.minIndex = minIndex;
        this.handler = handler;
        this.query = query;
        this.knownDigest = knownDigest;
    }

    WrappedWatch start(Duration maxWait) {
        CurrentCaller call = new CurrentCaller();
        CompletableFuture<byte[]> first = call.run(this::read);
        boolean isForwarded = handler.isPresent() || call.forwardedOnly(query);
        take(() -> first, answer -> {
            taken = true;
            if (isForwarded && isKnown(answer)) {
                awaitSignal(maxWait);
            } else {
                finish(answer);
            }
        });
        return this;
    }

    private CompletableFuture<byte[]> read() {
        if (handler.isEmpty()) {
            return wrapper.query(policy, minIndex, query.clone());
        }
        return wrapper.read(
                policy,
                minIndex,
                () -> Objects.requireNonNull(handler.get().query(query.clone()), "the query handler returned null")
                        .clone());
    }

    private void awaitSignal(Duration maxWait) {
        take(() -> node.awaitDigestChangeFrom(minIndex, handler, query, knownDigest, maxWait), change -> {
            if (change.isEmpty()) {
                complete(change);
            } else { // the wrapper may block, which the apply thread must not
                loader.on(SharedThreads.WATCHES)
                        .execute(() -> take(() -> CurrentCaller.direct(this::read), this::finish));
            }
        });
    }

    private void finish(byte[] answer) {
        if (!isKnown(answer)) {
            complete(Optional.of(answer));
        } else if (policy == ReadPolicy.LOCAL) { // the caller goes on with an ordinary watch
            complete(Optional.empty());
        } else {
            completeExceptionally(new PollingOnlyException());
        }
    }

    private boolean isKnown(byte[] answer) {
        return Arrays.equals(WatchDigest.of(answer), knownDigest);
    }

    private <T> void take(Supplier<CompletableFuture<T>> next, Consumer<T> onResult) {
        CompletableFuture<T> started;
        try {
            started = next.get();
        } catch (RuntimeException | Error e) { // the watch must end
            completeExceptionally(e);
            return;
        }
        step = started;
        if (isCancelled()) {
            started.cancel(false);
        }
        var _ = started.thenAccept(onResult).exceptionally(failure -> {
            boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
            completeExceptionally(isWrapped ? failure.getCause() : failure);
            return null;
        });
    }

    @Override
    public boolean isTaken() {
        return taken;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        CompletableFuture<?> current = step;
        if (current != null) {
            current.cancel(false);
        }
        return cancelled;
    }
}
