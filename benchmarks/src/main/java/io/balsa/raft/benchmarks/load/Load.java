package io.balsa.raft.benchmarks.load;

/** A load generator that measures latency. */
public interface Load {

    void start();

    /** Starts a measurement, and discards the latencies recorded so far. */
    void begin();

    /** The count and percentiles of the latencies recorded since {@link #begin}. */
    LoadResult end();

    /**
     * Starts no further requests, and waits for the outstanding ones.
     *
     * @throws IllegalStateException if anything went wrong
     */
    void stop() throws InterruptedException;
}
