package io.balsa.raft;

import io.balsa.raft.internal.shared.support.RelayFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The future of a session's command, which reports when its caller gives up on a late command. The session completes the future with
 * {@link #succeed} or {@link #fail}, so any other completion is the caller's. {@code orTimeout} and {@code completeOnTimeout} call the
 * overridden methods. A callback would do the same, but would cost every command three more objects. Thread-safe.
 */
final class CommandFuture extends RelayFuture<Applied> {

    private final BooleanSupplier isLate;
    private final Runnable onGaveUpLate;

    CommandFuture(BooleanSupplier isLate, Runnable onGaveUpLate) {
        this.isLate = isLate;
        this.onGaveUpLate = onGaveUpLate;
    }

    /** The future of a command whose wait has no limit. */
    static CommandFuture neverLate() {
        return new CommandFuture(SessionQueues.NEVER_LATE, () -> {});
    }

    boolean canBeLate() {
        return !isLate.equals(SessionQueues.NEVER_LATE);
    }

    /** Whether {@code maxQueueDelay} has passed since the command was proposed; never true after {@code resolve}. */
    boolean isLate() {
        return isLate.getAsBoolean();
    }

    void succeed(Applied applied) {
        super.complete(applied);
    }

    void fail(Throwable failure) {
        super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        onGivingUp();
        return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public boolean complete(Applied value) {
        onGivingUp();
        return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        onGivingUp();
        return super.completeExceptionally(failure);
    }

    @Override
    public CompletableFuture<Applied> completeAsync(Supplier<? extends Applied> supplier, Executor executor) {
        Objects.requireNonNull(supplier, "supplier");
        return super.completeAsync(
                () -> {
                    try {
                        return supplier.get();
                    } finally {
                        onGivingUp();
                    }
                },
                executor);
    }

    @Override
    public void obtrudeValue(Applied value) {
        onGivingUp();
        super.obtrudeValue(value);
    }

    @Override
    public void obtrudeException(Throwable failure) {
        onGivingUp();
        super.obtrudeException(failure);
    }

    private void onGivingUp() {
        if (!isDone() && isLate()) {
            onGaveUpLate.run();
        }
    }
}
