package io.balsa.raft.runtime;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.runtime.snapshot.SnapshotExport;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One call of {@link io.balsa.raft.SnapshotAdmin#backup}. Each step runs in the callback of the previous one. */
final class Backup {

    private final SnapshotService snapshots;
    private final Path file;
    private final CompletableFuture<SnapshotInfo> result = new CompletableFuture<>();

    Backup(SnapshotService snapshots, Path file) {
        this.snapshots = snapshots;
        this.file = file;
    }

    CompletableFuture<SnapshotInfo> start(CompletableFuture<SnapshotInfo> covering) {
        after(covering, stored -> export(), failure -> {
            if (isRefusal(failure, ChangeRefusal.SNAPSHOT_FAILED)) {
                capture();
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private void export() {
        after(snapshots.export(new SnapshotExport.FileTarget(file)), result::complete, result::completeExceptionally);
    }

    private void capture() {
        after(snapshots.captureTo(file), result::complete, failure -> {
            if (isRefusal(failure, ChangeRefusal.SNAPSHOT_IN_PROGRESS)) {
                after(snapshots.awaitIdle(), idle -> capture(), result::completeExceptionally);
            } else if (isRefusal(failure, ChangeRefusal.NOTHING_TO_SNAPSHOT)) {
                export(); // another snapshot was stored meanwhile
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private static boolean isRefusal(Throwable failure, ChangeRefusal reason) {
        return failure instanceof ChangeRefusedException refused && refused.reason() == reason;
    }

    private <T> void after(CompletableFuture<T> step, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
        var unusedCancellation = result.whenComplete((snapshot, failure) -> step.cancel(false));
        var unused = step.whenComplete((value, failure) -> {
            if (failure == null) {
                onSuccess.accept(value);
            } else {
                onFailure.accept(failure);
            }
        });
    }
}
