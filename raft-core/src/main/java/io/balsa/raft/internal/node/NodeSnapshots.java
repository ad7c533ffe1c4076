package io.balsa.raft.internal.node;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.snapshot.SnapshotExport;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Implements {@link SnapshotAdmin} for a node in any lifecycle state. */
record NodeSnapshots(NodeRuntime runtime, NodeLog log) implements SnapshotAdmin {

    @Override
    public CompletableFuture<SnapshotInfo> trigger() {
        return runtime.lifecycle().ask(node -> node.snapshots().service().take(Optional.empty()));
    }

    @Override
    public CompletableFuture<SnapshotInfo> covering(long index) {
        return runtime.lifecycle()
                .ask(node -> new SnapshotCall(node.snapshots().service()).covering(index, runtime::awaitApplied));
    }

    @Override
    public CompletableFuture<List<EntryRun>> committedEntries(LogPosition after, int maxBytes) {
        Objects.requireNonNull(after, "after");
        // A log that begins right after the snapshot cannot show the term of that entry.
        LogPosition snapshot = latest().map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        return runtime.lifecycle()
                .ask(node -> node.snapshots()
                        .committedReads()
                        .submit(() -> node.state().commits().read(after, snapshot, maxBytes)));
    }

    @Override
    public Optional<SnapshotInfo> latest() {
        return runtime.lifecycle()
                .started()
                .flatMap(node -> node.snapshots().service().latest());
    }

    @Override
    public CompletableFuture<SnapshotInfo> export(OutputStream out) {
        Objects.requireNonNull(out, "out");
        return warnIfShort(runtime.lifecycle()
                .ask(node -> node.snapshots().service().export(new SnapshotExport.StreamTarget(out))));
    }

    @Override
    public CompletableFuture<SnapshotInfo> export(Path file) {
        Objects.requireNonNull(file, "file");
        return warnIfShort(runtime.lifecycle()
                .ask(node -> node.snapshots().service().export(new SnapshotExport.FileTarget(file))));
    }

    @Override
    public CompletableFuture<SnapshotInfo> backup(long index, Path file) {
        Objects.requireNonNull(file, "file");
        if (runtime.lifecycle().isWitness()) {
            return export(file); // which refuses, and says why
        }
        return warnIfShort(runtime.lifecycle()
                .ask(node -> new SnapshotCall(node.snapshots().service()).backup(covering(index), file)));
    }

    /**
     * Warns if this node has no leader and its log extends beyond the exported snapshot. Those entries may be the only
     * copy of acknowledged writes.
     */
    private CompletableFuture<SnapshotInfo> warnIfShort(CompletableFuture<SnapshotInfo> export) {
        var _ = export.thenAccept(exported -> {
            RaftStatus status = runtime.status();
            if (status.leader().isEmpty() && status.lastIndex() > exported.index()) {
                log.warn(
                        "the exported snapshot lacks the log entries {} to {}, which may have been acknowledged;"
                                + " if the quorum is lost, force this node's membership to keep them",
                        exported.index() + 1,
                        status.lastIndex());
            }
        });
        return export;
    }

    @Override
    public void thresholds(long everyEntries, long everyBytes, long trailingEntries) {
        SnapshotConfig config = SnapshotConfig.builder()
                .everyEntries(everyEntries)
                .everyBytes(everyBytes)
                .trailingEntries(trailingEntries)
                .build();
        runtime.lifecycle().requireRunning().snapshots().service().thresholds(config);
    }
}
