package io.balsa.raft.remote.http;

/**
 * What an endpoint accepts at once. Beyond these limits it refuses immediately instead of queueing.
 *
 * @param maxRequestBytes the largest batch, and so about the largest command or query; at least 512 KiB
 * @param maxBufferedBytes the budget for request bodies, and separately for pending replies; at least twice
 *     {@code maxRequestBytes}. One result may take half of it, up to 64 MiB. Watches have two such budgets
 *     of their own
 * @param maxConcurrentRequests per route, so that busy routes cannot lock out others; 1 to 10,000
 */
public record Limits(int maxRequestBytes, int maxBufferedBytes, int maxConcurrentRequests) {

    public Limits {
        if (maxRequestBytes < 512 << 10) {
            throw new IllegalArgumentException("maxRequestBytes must be at least 524288, not " + maxRequestBytes);
        }
        if (maxBufferedBytes < 2L * maxRequestBytes) {
            throw new IllegalArgumentException(
                    "maxBufferedBytes must be at least twice maxRequestBytes, not " + maxBufferedBytes);
        }
        if (maxConcurrentRequests < 1 || maxConcurrentRequests > 10_000) {
            throw new IllegalArgumentException(
                    "maxConcurrentRequests must be 1 to 10000, not " + maxConcurrentRequests);
        }
    }

    /**
     * 4 MiB per request, a sixteenth of the heap (8 to 256 MiB) buffered, and a concurrent request for each 256 KiB of heap (256 to 2,048).
     * Each client that waits for a command needs a request to keep its turn.
     */
    public static Limits defaults() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new Limits(
                4 << 20, Math.clamp(heapBytes / 16, 8 << 20, 256 << 20), Math.clamp(heapBytes >> 18, 256, 2048));
    }
}
