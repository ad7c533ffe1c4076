package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Reads snapshot chunks on the load thread. A snapshot stays open during its transfer, even if superseded. */
final class SnapshotChunkReader {

    private final Storage storage;
    private final BiConsumer<SnapshotInfo, StorageException> onFailure;
    private final Map<NodeId, SnapshotSource> open = new SmallMap<>();

    SnapshotChunkReader(Storage storage, BiConsumer<SnapshotInfo, StorageException> onFailure) {
        this.storage = storage;
        this.onFailure = onFailure;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** The bytes; empty if the snapshot is no longer there, or cannot be read. */
    Optional<ByteBuffer> read(Load.Chunk chunk) {
        try {
            Optional<SnapshotSource> source = sourceFor(chunk.follower(), chunk.snapshot());
            if (source.isEmpty()) {
                return Optional.empty();
            }
            ByteBuffer data = ByteBuffer.allocate(chunk.length());
            source.get().read(chunk.offset(), data);
            if (data.hasRemaining()) {
                throw new StorageException("the " + chunk.snapshot() + " is truncated");
            }
            if (chunk.offset() + chunk.length() == chunk.snapshot().sizeBytes()) {
                close(chunk.follower());
            }
            return Optional.of(data.flip());
        } catch (StorageException e) {
            NodeLog.LOG.warn(
                    "cannot read a chunk of the {} for node {}: {}",
                    chunk.snapshot(),
                    chunk.follower().value(),
                    e.toString());
            close(chunk.follower());
            onFailure.accept(chunk.snapshot(), e);
            return Optional.empty();
        }
    }

    private Optional<SnapshotSource> sourceFor(NodeId follower, SnapshotInfo snapshot) {
        SnapshotSource source = open.get(follower);
        if (source != null && source.info().equals(snapshot)) {
            return Optional.of(source);
        }
        close(follower);
        Optional<SnapshotSource> opened = storage.openSnapshot(snapshot.last());
        opened.ifPresent(newly -> open.put(follower, newly));
        if (opened.isPresent() && !opened.get().info().equals(snapshot)) {
            close(follower); // the stored snapshot has the requested position, but different contents
            return Optional.empty();
        }
        return opened;
    }

    /**
     * Keeps only the snapshots that these followers receive, and from which the log still continues. A follower that has died during
     * its transfer would otherwise keep the space of a deleted snapshot for ever.
     */
    void closeAllBut(Set<NodeId> followers, long baseIndex) {
        for (NodeId follower : List.copyOf(open.keySet())) {
            SnapshotSource source = open.get(follower);
            if (!followers.contains(follower)
                    || (source != null && source.info().index() < baseIndex)) {
                close(follower);
            }
        }
    }

    private void close(NodeId follower) {
        SnapshotSource source = open.remove(follower);
        if (source != null) {
            try {
                source.close();
            } catch (StorageException e) {
                NodeLog.LOG.debug("cannot close a snapshot after reading it: {}", e.getMessage());
            }
        }
    }
}
