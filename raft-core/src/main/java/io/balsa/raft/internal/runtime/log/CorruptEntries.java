package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.storage.StorageException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Compacts the log past an entry that a follower needs and the leader cannot read, so that it sends a snapshot. Load thread only. */
public final class CorruptEntries {

    private final SnapshotPublisher publisher;
    private final LongSupplier appliedIndex;
    private final Supplier<CompletableFuture<?>> compact;
    private CompletableFuture<?> compaction = CompletableFuture.completedFuture(null);
    private long reportedIndex;

    /** @param compact snapshots the applied entries and drops them from the log */
    public CorruptEntries(
            SnapshotPublisher publisher, LongSupplier appliedIndex, Supplier<CompletableFuture<?>> compact) {
        this.publisher = publisher;
        this.appliedIndex = appliedIndex;
        this.compact = compact;
    }

    /** Returns false if no snapshot can replace the entry. The node must then stop, so that another one leads. */
    boolean replace(long index, StorageException failure) {
        if (index > appliedIndex.getAsLong() || (index == reportedIndex && compaction.isCompletedExceptionally())) {
            return false;
        }
        if (index != reportedIndex && compaction.isDone()) {
            reportedIndex = index;
            String finding = "entry " + index + " cannot be read (" + failure.getMessage() + ")";
            publisher.onCorruption(finding, index);
            compaction = compact.get().thenRun(() -> publisher.onRepaired(finding));
        }
        return true;
    }
}
