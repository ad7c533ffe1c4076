package io.balsa.raft;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Manual control of a node's snapshots. {@link SnapshotConfig} controls automatic ones.
 *
 * <p>Any thread may call these methods, and none blocks. Futures complete as those of {@link RaftNode} do.
 */
public interface SnapshotAdmin {

    /**
     * Takes a snapshot now: the state is captured at once and written in the background. Any node may, leader or not.
     *
     * @return its metadata, once it is durable; or a {@link ChangeRefusedException} with
     *     {@link io.balsa.raft.cluster.ChangeRefusal#SNAPSHOT_IN_PROGRESS SNAPSHOT_IN_PROGRESS},
     *     {@link io.balsa.raft.cluster.ChangeRefusal#NO_SNAPSHOTS NO_SNAPSHOTS},
     *     {@link io.balsa.raft.cluster.ChangeRefusal#NOTHING_TO_SNAPSHOT NOTHING_TO_SNAPSHOT} or
     *     {@link io.balsa.raft.cluster.ChangeRefusal#SNAPSHOT_FAILED SNAPSHOT_FAILED}; or a {@link NodeStoppedException}
     */
    CompletableFuture<SnapshotInfo> trigger();

    /**
     * Provides a durable snapshot that includes every entry up to an index. A node waits until it has applied the index and
     * for any snapshot in progress, then takes a snapshot unless the latest suffices. See also {@link #backup}.
     *
     * <p>The default implementation does not wait: it requires that the index is applied.
     *
     * @return the snapshot; or a failure of {@link RaftNode#awaitApplied} or {@link #trigger}
     */
    default CompletableFuture<SnapshotInfo> covering(long index) {
        return latest().filter(snapshot -> snapshot.index() >= index)
                .map(CompletableFuture::completedFuture)
                .orElseGet(this::trigger);
    }

    /**
     * Changes the snapshot thresholds of a running node. Entries applied since the last snapshot count, so one may be
     * due at once. The new log retention applies from the next snapshot.
     *
     * @param everyEntries see {@link SnapshotConfig#everyEntries}
     * @param everyBytes see {@link SnapshotConfig#everyBytes}
     * @param trailingEntries see {@link SnapshotConfig#trailingEntries}
     * @throws IllegalArgumentException listing each invalid setting with its value and allowed range
     * @throws IllegalStateException if the node is not running
     */
    void thresholds(long everyEntries, long everyBytes, long trailingEntries);

    /**
     * Reads entries that are committed and durable on this node, for an archive. The node keeps no entry for the caller's sake.
     *
     * @param after the caller's last entry
     * @param maxBytes the read ends with the run that reaches this size
     * @return the runs after that entry, and none if this node has stored no later commit; or a
     *     {@link io.balsa.raft.storage.StorageException} if the log no longer has that entry or is unreadable; or an
     *     IllegalArgumentException if it has another term; or a {@link java.util.concurrent.RejectedExecutionException} if eight
     *     reads are waiting; or a {@link NodeStoppedException}. The default implementation is unsupported
     */
    default CompletableFuture<List<EntryRun>> committedEntries(LogPosition after, int maxBytes) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException(getClass()
                        .getName() + " does not implement SnapshotAdmin.committedEntries; a wrapper must forward it"));
    }

    /** The newest snapshot of this node, taken here or received from a leader; empty if there is none. */
    Optional<SnapshotInfo> latest();

    /**
     * Exports the {@linkplain #latest latest} snapshot in the {@link ExportedSnapshot} format, which can seed a new
     * store. The node's snapshot thread writes the stream, and neither takes nor receives snapshots meanwhile. The
     * stream is flushed but not closed. If it blocks while the node closes, the future fails, but the thread may still
     * write to it later.
     *
     * <p>The export lacks the log entries after the snapshot's index, up to {@link RaftStatus#lastIndex}. They may have
     * been acknowledged: a node that restarts without a quorum cannot apply them. A node that knows no leader logs a
     * warning that names them. For a complete backup, use {@link #backup} with a read index.
     *
     * @return what was written; or a {@link ChangeRefusedException}, with
     *     {@link io.balsa.raft.cluster.ChangeRefusal#NOTHING_TO_SNAPSHOT NOTHING_TO_SNAPSHOT} if there is none yet, or
     *     {@link io.balsa.raft.cluster.ChangeRefusal#SNAPSHOT_FAILED SNAPSHOT_FAILED} if it could not be read or
     *     written; or a {@link NodeStoppedException}
     */
    CompletableFuture<SnapshotInfo> export(OutputStream out);

    /**
     * Exports to a new file, which is durable when the future completes. If the file exists, the export fails and
     * leaves it unchanged. A failed export leaves no new file.
     *
     * @see #export(OutputStream)
     */
    CompletableFuture<SnapshotInfo> export(Path file);

    /**
     * Exports a snapshot that includes every entry up to an index, as {@link #covering} and then {@link #export(Path)} do. If a
     * node cannot store the snapshot, for example because its disk is full, it writes the state straight to the file. The default
     * implementation does not.
     *
     * @param index for a backup that holds every acknowledged command, the result of {@link RaftNode#readIndex}
     * @return what was written; or a failure of those two methods
     */
    default CompletableFuture<SnapshotInfo> backup(long index, Path file) {
        return covering(index).thenCompose(_ -> export(file));
    }
}
