package io.balsa.raft.runtime;

import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.runtime.snapshot.SnapshotExport;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Implements {@link SnapshotAdmin} for a node in any lifecycle state. */
record NodeSnapshots(NodeRuntime runtime) implements SnapshotAdmin {

    @Override
    public CompletableFuture<SnapshotInfo> trigger() {
        return runtime.ask(node -> node.snapshotService.take(Optional.empty()));
    }

    @Override
    public CompletableFuture<SnapshotInfo> covering(long index) {
        return runtime.ask(node -> new SnapshotCall(node.snapshotService).covering(index, runtime::awaitApplied));
    }

    @Override
    public Optional<SnapshotInfo> latest() {
        return runtime.started().flatMap(node -> node.snapshotService.latest());
    }

    @Override
    public CompletableFuture<SnapshotInfo> export(OutputStream out) {
        Objects.requireNonNull(out, "out");
        return runtime.ask(node -> node.snapshotService.export(new SnapshotExport.StreamTarget(out)));
    }

    @Override
    public CompletableFuture<SnapshotInfo> export(Path file) {
        Objects.requireNonNull(file, "file");
        return runtime.ask(node -> node.snapshotService.export(new SnapshotExport.FileTarget(file)));
    }

    @Override
    public CompletableFuture<SnapshotInfo> backup(long index, Path file) {
        Objects.requireNonNull(file, "file");
        return runtime.ask(node -> new SnapshotCall(node.snapshotService).backup(covering(index), file));
    }

    @Override
    public void thresholds(long everyEntries, long everyBytes, long trailingEntries) {
        SnapshotConfig config = SnapshotConfig.builder()
                .everyEntries(everyEntries)
                .everyBytes(everyBytes)
                .trailingEntries(trailingEntries)
                .build();
        runtime.requireRunning().snapshotService.thresholds(config);
    }
}
