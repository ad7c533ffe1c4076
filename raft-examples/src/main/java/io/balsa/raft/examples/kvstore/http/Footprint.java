package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.HttpTransport;

/**
 * Queue limits scaled to the heap. The library's defaults suit a gigabyte or more; on less, overload could exhaust
 * memory before requests are rejected. Each limit is a share of the heap, capped at the default. With two stalled
 * followers they total about half the heap.
 *
 * @param shareBytes a 32nd of the heap
 */
public record Footprint(long shareBytes) {

    private static final int SHARES = 32;
    private static final long MIB = 1 << 20;
    private static final long LEAST_INBOX_BYTES = 8 * MIB;

    /** Returns the limits for this JVM's heap. */
    public static Footprint ofThisProcess() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    static Footprint ofHeap(long bytes) {
        return new Footprint(Math.max(2 * MIB, bytes / SHARES));
    }

    /** Limits the queues of a node. */
    public RaftConfig.Builder limit(RaftConfig.Builder config) {
        RaftConfig defaults = RaftConfig.defaults();
        return config.maxPendingBytes(Math.min(2 * shareBytes, defaults.maxPendingBytes()))
                .maxInflightBytes(Math.min(shareBytes, defaults.maxInflightBytes()))
                .maxInboxBytes(Math.max(LEAST_INBOX_BYTES, Math.min(2 * shareBytes, defaults.maxInboxBytes())))
                .logCacheBytes(Math.min(shareBytes, defaults.logCacheBytes()));
    }

    /** Limits the size of snapshot chunks. */
    public SnapshotConfig.Builder limit(SnapshotConfig.Builder config) {
        return config.chunkBytes(
                (int) Math.min(shareBytes / 2, SnapshotConfig.defaults().chunkBytes()));
    }

    /** Limits the send queues for each peer. */
    public HttpTransport.Builder limit(HttpTransport.Builder transport) {
        int queue = (int) Math.min(shareBytes, 16 * MIB);
        return transport.maxQueueBytes(Lane.ENTRIES, queue).maxQueueBytes(Lane.BULK, queue);
    }

    /**
     * Returns the limit on request bytes in progress. A body is held in up to three copies while it becomes a command.
     */
    int requestBytes() {
        return (int) Math.min(2 * shareBytes, 64 * MIB);
    }
}
