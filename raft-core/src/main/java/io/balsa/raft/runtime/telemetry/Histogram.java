package io.balsa.raft.runtime.telemetry;

import io.balsa.raft.metrics.Latencies;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A lock-free, latency histogram with eight buckets per power of two, accurate to 7 %. */
final class Histogram {

    private static final int BITS = 3;
    private static final int PER_POWER = 1 << BITS;
    private static final int BUCKETS = (Long.SIZE - BITS) * PER_POWER;

    // A row for each power of two, allocated on first use.
    private final AtomicReferenceArray<@Nullable AtomicLongArray> rows =
            new AtomicReferenceArray<>(BUCKETS / PER_POWER);
    private final LongAdder sumNanos = new LongAdder();

    /** Records {@code count} samples of this duration. */
    void record(long nanos, long count) {
        long time = Math.max(0, nanos);
        int bucket = bucketOf(time);
        if (rows.get(bucket / PER_POWER) == null) {
            rows.compareAndSet(bucket / PER_POWER, null, new AtomicLongArray(PER_POWER));
        }
        Objects.requireNonNull(rows.get(bucket / PER_POWER)).getAndAdd(bucket % PER_POWER, count);
        sumNanos.add(time * count);
    }

    static int bucketOf(long nanos) {
        if (nanos < 2 * PER_POWER) {
            return (int) nanos;
        }
        int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos) - BITS;
        return shift * PER_POWER + (int) (nanos >>> shift);
    }

    /** The midpoint of a bucket. */
    static long nanosOf(int bucket) {
        if (bucket < 2 * PER_POWER) {
            return bucket;
        }
        int shift = bucket / PER_POWER - 1;
        long least = (long) (bucket % PER_POWER + PER_POWER) << shift;
        return least + ((1L << shift) >>> 1);
    }

    Latencies read() {
        long[] now = new long[BUCKETS];
        long total = 0;
        for (int i = 0; i < BUCKETS; i++) {
            AtomicLongArray row = rows.get(i / PER_POWER);
            now[i] = row == null ? 0 : row.get(i % PER_POWER);
            total += now[i];
        }
        if (total == 0) {
            return Latencies.NONE;
        }
        return new Latencies(
                total,
                Duration.ofNanos(sumNanos.sum() / total),
                quantile(now, total, 0.5),
                quantile(now, total, 0.95),
                quantile(now, total, 0.99),
                quantile(now, total, 0.999),
                quantile(now, total, 1));
    }

    private static Duration quantile(long[] counts, long total, double part) {
        long rank = Math.max(1, (long) Math.ceil(total * part));
        long seen = 0;
        for (int i = 0; i < BUCKETS; i++) {
            seen += counts[i];
            if (seen >= rank) {
                return Duration.ofNanos(nanosOf(i));
            }
        }
        throw new AssertionError("there are " + total + " times, not " + seen);
    }
}
