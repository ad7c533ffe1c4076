package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.HttpTransport;

/**
 * The limits of the HTTP queues, scaled to the heap like the node's memory budget. The defaults suit a gigabyte or more; on less, overload
 * could exhaust memory before requests are rejected.
 *
 * @param shareBytes a 32nd of the heap
 */
public record Footprint(long shareBytes) {

    private static final int SHARES = 32;
    private static final long MIB = 1 << 20;

    /** Returns the limits for this JVM's heap. */
    public static Footprint ofThisProcess() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    static Footprint ofHeap(long bytes) {
        return new Footprint(Math.max(2 * MIB, bytes / SHARES));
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
