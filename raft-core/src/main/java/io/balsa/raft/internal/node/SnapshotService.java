package io.balsa.raft.internal.node;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Divergence;
import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.apply.LocalSnapshots;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotExport;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Serves a started node's snapshot requests. Allows one export at a time. Thread-safe. */
final class SnapshotService {

    private final Storage storage;
    private final SnapshotPublisher publisher;
    private final Quarantine quarantine;
    private final SnapshotAgent snapshots;
    private final LocalSnapshots local;
    private final ApplyAgent apply;
    private final Completer completer;
    private final AtomicReference<@Nullable CompletableFuture<SnapshotInfo>> exporting = new AtomicReference<>();
    private volatile boolean abandoned;

    SnapshotService(
            Storage storage,
            SnapshotPublisher publisher,
            Quarantine quarantine,
            SnapshotAgent snapshots,
            LocalSnapshots local,
            ApplyAgent apply,
            Completer completer) {
        this.storage = storage;
        this.publisher = publisher;
        this.quarantine = quarantine;
        this.snapshots = snapshots;
        this.local = local;
        this.apply = apply;
        this.completer = completer;
    }

    /** Takes a snapshot. If {@code backup} is present, the snapshot is written to that file instead of the storage. */
    CompletableFuture<SnapshotInfo> take(Optional<Path> backup) {
        CompletableFuture<SnapshotInfo> future = new OwnedFuture<>();
        apply.snapshot(backup, future);
        return future;
    }

    /** Provides a snapshot of everything that is applied now. */
    CompletableFuture<SnapshotInfo> coverApplied() {
        return new SnapshotCall(this).covering(apply.appliedIndex(), CompletableFuture::completedFuture);
    }

    CompletableFuture<Void> awaitIdle() {
        return local.awaitIdle();
    }

    Optional<SnapshotInfo> latest() {
        return publisher.newest();
    }

    /** Changes the snapshot thresholds. The apply agent then checks at once whether a snapshot is due. */
    void thresholds(SnapshotConfig config) {
        apply.results().execute(() -> local.thresholds(config));
    }

    CompletableFuture<SnapshotInfo> export(SnapshotExport.Target target) {
        if (publisher.holdsMarkers()) {
            return CompletableFuture.failedFuture(new ChangeRefusedException(
                    ChangeRefusal.NO_SNAPSHOTS, "a witness has no state; back up a full replica"));
        }
        Optional<SnapshotInfo> newest = publisher.newest();
        Optional<Divergence> own = quarantine.divergence();
        if (own.isPresent() && !quarantine.allowsSnapshot(publisher.newestIndex())) {
            return CompletableFuture.failedFuture(new StateDivergedException(own.get()));
        }
        Optional<String> distrust = publisher.distrust();
        if (distrust.isPresent()) {
            return CompletableFuture.failedFuture(
                    new ChangeRefusedException(ChangeRefusal.SNAPSHOT_FAILED, distrust.get()));
        }
        if (newest.isEmpty()) {
            return CompletableFuture.failedFuture(new ChangeRefusedException(
                    ChangeRefusal.NOTHING_TO_SNAPSHOT, "there is no snapshot to export; take one first"));
        }
        CompletableFuture<SnapshotInfo> future = new OwnedFuture<>();
        if (!exporting.compareAndSet(null, future)) {
            return CompletableFuture.failedFuture(new ChangeRefusedException(
                    ChangeRefusal.SNAPSHOT_IN_PROGRESS, "a snapshot is being exported already"));
        }
        ExportedSnapshot file = new ExportedSnapshot(publisher.log().cluster(), newest.get());
        snapshots.export(new SnapshotExport(storage, file, target, future::isDone, (exported, failure) -> {
            exporting.set(null);
            apply.results().execute(() -> {
                exported.ifPresent(info -> completer.complete(future, info));
                failure.ifPresent(reason -> completer.fail(future, reason));
            });
        }));
        if (abandoned) {
            failWaiting(); // abandon may have missed this future
        }
        return future;
    }

    /** Fails the pending export from the closing thread, because an agent hangs. */
    void abandon() {
        abandoned = true;
        failWaiting();
    }

    private void failWaiting() {
        CompletableFuture<SnapshotInfo> waiting = exporting.get();
        if (waiting != null) {
            completer.fail(waiting, new NodeStoppedException("the node stopped before the snapshot was exported"));
        }
    }
}
