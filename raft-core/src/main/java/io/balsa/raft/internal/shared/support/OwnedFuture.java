package io.balsa.raft.internal.shared.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future that refuses an untimed wait on the thread that must complete it. Its dependent stages do the same, unless a timeout or a second
 * source can complete them (ADR 136).
 */
public class OwnedFuture<T extends @Nullable Object> extends CompletableFuture<T> implements FutureOwner {

    /** Owns a future that an unknown thread can complete. No other owner replaces it. */
    private static final FutureOwner UNKNOWN = new FutureOwner() {
        @Override
        public boolean wouldDeadlock(Future<?> awaited) {
            return false;
        }
    };

    /** Owns a stage that the first of two sources completes. */
    private record Either(OwnedFuture<?> first, OwnedFuture<?> second, int sources) implements FutureOwner {

        /** Bounds the recursion of a check, and the stages that a chain keeps from being collected. */
        static final int MAX_SOURCES = 64;

        static FutureOwner of(OwnedFuture<?> first, CompletionStage<?> other) {
            if (!(other instanceof OwnedFuture<?> second)) {
                return UNKNOWN;
            }
            int sources = sourcesOf(first) + sourcesOf(second);
            return sources > MAX_SOURCES ? UNKNOWN : new Either(first, second, sources);
        }

        private static int sourcesOf(OwnedFuture<?> stage) {
            return stage.firstStage().owner instanceof Either either ? either.sources : 1;
        }

        /** The thread waits for one source's owner only if the other source cannot end the wait. */
        @Override
        public boolean wouldDeadlock(Future<?> awaited) {
            if (first.wouldDeadlock(HYPOTHETICAL)) {
                return second.wouldDeadlock(awaited);
            }
            boolean needsFirst = !FutureOwner.isHypothetical(awaited) && second.wouldDeadlock(HYPOTHETICAL);
            return needsFirst && first.wouldDeadlock(awaited);
        }
    }

    private @Nullable FutureOwner owner; // a stale value only misses a refusal
    private volatile @Nullable Deadline deadline;

    /** A new future that the caller completes from a callback of the source. */
    public static <T extends @Nullable Object> OwnedFuture<T> after(CompletableFuture<?> source) {
        OwnedFuture<T> future = new OwnedFuture<>();
        future.dependOn(source);
        return future;
    }

    public final void setOwner(FutureOwner completer) {
        if (!UNKNOWN.equals(owner)) {
            owner = completer;
        }
    }

    /** Records that this future waits for the source. Only the first stage of a chain is kept, so that the others can be collected. */
    public final void dependOn(CompletableFuture<?> source) {
        if (source instanceof OwnedFuture<?> stage) {
            setOwner(stage.firstStage());
        }
    }

    private OwnedFuture<?> firstStage() {
        return owner instanceof OwnedFuture<?> first ? first : this;
    }

    @Override
    public final boolean wouldDeadlock(Future<?> awaited) {
        FutureOwner current = owner;
        Future<?> stage = FutureOwner.isHypothetical(awaited) ? awaited : this;
        return !isDone() && current != null && current.wouldDeadlock(stage);
    }

    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        return isDone() ? new CompletableFuture<>() : after(this);
    }

    @Override
    public final T get() throws InterruptedException, ExecutionException {
        refuseDeadlock();
        return super.get();
    }

    @Override
    public final T join() {
        refuseDeadlock();
        return super.join();
    }

    private void refuseDeadlock() {
        if (wouldDeadlock(this)) {
            throw new IllegalStateException(
                    "this wait would never end, because the waiting thread must complete the future."
                            + " In a callback, chain the request with thenCompose, or wait on another thread: use thenApplyAsync or a"
                            + " callbackExecutor with spare threads. A state machine or a query must not wait for its own node."
                            + " The request itself may still take effect");
        }
    }

    // --- another thread can complete this future ---

    @Override
    public final CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        setDeadline(Deadline.of(unit.toNanos(timeout)));
        disown();
        return super.orTimeout(timeout, unit);
    }

    void setDeadline(Deadline next) {
        deadline = next;
    }

    final @Nullable Deadline deadline() {
        return deadline;
    }

    /** Whether the time of this future's {@code orTimeout} is over. */
    public final boolean isPastDeadline() {
        Deadline own = deadline;
        return own != null && own.isOver();
    }

    /** Whether a command that entered the log now, behind this much work, would be too late for this future's {@code orTimeout}. */
    public final boolean missesDeadline(long backlogNanos) {
        Deadline own = deadline;
        return own != null && own.isMissedBehind(backlogNanos);
    }

    @Override
    public final CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        disown();
        return super.completeOnTimeout(value, timeout, unit);
    }

    /** The form without an executor calls this one. */
    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        disown();
        return super.completeAsync(supplier, executor);
    }

    /** The stages that already depend on this one know only the first stage, so the whole chain then loses its check. */
    private void disown() {
        if (getNumberOfDependents() > 0) {
            firstStage().owner = UNKNOWN;
        }
        owner = UNKNOWN;
    }

    // --- a second source can complete the new stage; anyOf needs no override, because it returns a plain future for
    // several ---

    @Override
    public final <U> CompletableFuture<U> applyToEither(
            CompletionStage<? extends T> other, Function<? super T, U> function) {
        return sharedWith(other, super.applyToEither(other, function));
    }

    @Override
    public final <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> function) {
        return sharedWith(other, super.applyToEitherAsync(other, function));
    }

    @Override
    public final <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> function, Executor executor) {
        return sharedWith(other, super.applyToEitherAsync(other, function, executor));
    }

    @Override
    public final CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> action) {
        return sharedWith(other, super.acceptEither(other, action));
    }

    @Override
    public final CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action) {
        return sharedWith(other, super.acceptEitherAsync(other, action));
    }

    @Override
    public final CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
        return sharedWith(other, super.acceptEitherAsync(other, action, executor));
    }

    @Override
    public final CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
        return sharedWith(other, super.runAfterEither(other, action));
    }

    @Override
    public final CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
        return sharedWith(other, super.runAfterEitherAsync(other, action));
    }

    @Override
    public final CompletableFuture<Void> runAfterEitherAsync(
            CompletionStage<?> other, Runnable action, Executor executor) {
        return sharedWith(other, super.runAfterEitherAsync(other, action, executor));
    }

    private <U> CompletableFuture<U> sharedWith(CompletionStage<?> other, CompletableFuture<U> stage) {
        if (stage instanceof OwnedFuture<U> owned) {
            owned.owner = Either.of(this, other);
        }
        return stage;
    }
}
