package io.balsa.raft.internal.node;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.runtime.snapshot.SnapshotExport;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One call of {@link io.balsa.raft.SnapshotAdmin} that takes several steps. Each step runs in the callback of the
 * previous step.
 */
final class SnapshotCall {

    private final SnapshotService snapshots;
    private final CompletableFuture<SnapshotInfo> result = new OwnedFuture<>();

    SnapshotCall(SnapshotService snapshots) {
        this.snapshots = snapshots;
    }

    /** Provides a snapshot that covers the index. */
    CompletableFuture<SnapshotInfo> covering(long index, LongFunction<CompletableFuture<Long>> awaitApplied) {
        cover(index, awaitApplied);
        return result;
    }

    private void cover(long index, LongFunction<CompletableFuture<Long>> awaitApplied) {
        Consumer<Throwable> onFailure = failure -> {
            if (failure instanceof ChangeRefusedException && completeWithLatest(index)) {
                return; // another snapshot finished first
            }
            retryWhenIdle(failure, () -> cover(index, awaitApplied));
        };
        Consumer<Long> onApplied = _ -> {
            if (!completeWithLatest(index)) {
                after(snapshots.take(Optional.empty()), result::complete, onFailure);
            }
        };
        after(awaitApplied.apply(index), onApplied, onFailure);
    }

    private boolean completeWithLatest(long index) {
        snapshots.latest().filter(latest -> latest.index() >= index).ifPresent(result::complete);
        return result.isDone();
    }

    /**
     * Exports the covering snapshot. If that snapshot could not be stored, writes the current state directly to the
     * file.
     */
    CompletableFuture<SnapshotInfo> backup(CompletableFuture<SnapshotInfo> covering, Path file) {
        after(covering, _ -> export(file), failure -> {
            if (isRefusal(failure, ChangeRefusal.SNAPSHOT_FAILED)) {
                capture(file);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private void export(Path file) {
        after(snapshots.export(new SnapshotExport.FileTarget(file)), result::complete, result::completeExceptionally);
    }

    private void capture(Path file) {
        after(snapshots.take(Optional.of(file)), result::complete, failure -> {
            if (isRefusal(failure, ChangeRefusal.NOTHING_TO_SNAPSHOT)) {
                export(file); // another snapshot was stored meanwhile
            } else {
                retryWhenIdle(failure, () -> capture(file));
            }
        });
    }

    /**
     * Repeats a step that was refused because another snapshot was in progress, once that snapshot has ended. Any other
     * failure ends the call.
     */
    private void retryWhenIdle(Throwable failure, Runnable step) {
        if (isRefusal(failure, ChangeRefusal.SNAPSHOT_IN_PROGRESS)) {
            after(snapshots.awaitIdle(), _ -> step.run(), result::completeExceptionally);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private static boolean isRefusal(Throwable failure, ChangeRefusal reason) {
        return failure instanceof ChangeRefusedException refused && refused.reason() == reason;
    }

    private <T> void after(CompletableFuture<T> step, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
        var unusedCancellation = result.whenComplete((_, _) -> step.cancel(false));
        var _ = step.whenComplete((value, failure) -> {
            if (failure == null) {
                onSuccess.accept(value);
            } else {
                onFailure.accept(failure);
            }
        });
    }
}
