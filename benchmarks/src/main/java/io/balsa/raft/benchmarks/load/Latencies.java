package io.balsa.raft.benchmarks.load;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** A thread-safe latency recorder. */
final class Latencies {

    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Recorder recorder = new Recorder(LONGEST_NANOS, 3);
    private final Histogram nanos = new Histogram(LONGEST_NANOS, 3);
    private volatile long beganNanos = System.nanoTime();

    /** Allocates all histograms now, so that they do not count as allocation by the system under test. */
    Latencies() {
        recorder.reset();
    }

    void record(long nanos) {
        recorder.recordValue(Math.min(nanos, LONGEST_NANOS));
    }

    /** Starts a measurement, and discards the latencies recorded so far. */
    void begin() {
        recorder.reset();
        beganNanos = System.nanoTime();
    }

    /** The count and percentiles of the latencies recorded since {@link #begin}. */
    synchronized LoadResult end() {
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        recorder.getIntervalHistogramInto(nanos);
        return new LoadResult(
                nanos.getTotalCount(),
                seconds,
                nanos.getValueAtPercentile(50) / 1e3,
                nanos.getValueAtPercentile(99) / 1e3,
                nanos.getValueAtPercentile(99.9) / 1e3,
                nanos.getMaxValue() / 1e3);
    }
}
