package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.internal.runtime.agent.AtomicFields;
import io.balsa.raft.metrics.Latencies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Arrays;

/** A latency histogram with eight buckets per power of two, accurate to 7 %. One thread at a time records, and any may read. */
final class Histogram {

    private static final int BITS = 3;
    private static final int PER_POWER = 1 << BITS;
    private static final int COUNT_BITS = 54;
    private static final long MAX_COUNT = (1L << COUNT_BITS) - 1;
    private static final long[] EMPTY = {};
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);
    private static final VarHandle SUM = AtomicFields.of(MethodHandles.lookup(), "sumNanos", long.class);

    /** A cell for each bucket that was used, in ascending order: the bucket in the high bits, its count in the low ones. */
    private volatile long[] cells = EMPTY;

    private long sumNanos;

    void record(long nanos, long count) {
        long time = Math.max(0, nanos);
        long emptyCell = (long) bucketOf(time) << COUNT_BITS;
        long[] current = cells;
        int found = Arrays.binarySearch(current, emptyCell);
        int at = found < 0 ? -found - 1 : found;
        if (at < current.length && (current[at] & ~MAX_COUNT) == emptyCell) {
            CELL.setOpaque(current, at, current[at] + count);
        } else {
            long[] grown = Arrays.copyOf(current, current.length + 1);
            System.arraycopy(current, at, grown, at + 1, current.length - at);
            grown[at] = emptyCell + count;
            cells = grown;
        }
        SUM.setOpaque(this, sumNanos + time * count);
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
        return read(0);
    }

    /** @param operations the count to report, if it exceeds the recorded one */
    Latencies read(long operations) {
        long[] current = cells;
        long[] now = new long[current.length];
        Arrays.setAll(now, cell -> (long) CELL.getOpaque(current, cell));
        long total = Arrays.stream(now).map(cell -> cell & MAX_COUNT).sum();
        if (total == 0) {
            return Latencies.NONE;
        }
        return new Latencies(
                Math.max(operations, total),
                Duration.ofNanos((long) SUM.getOpaque(this) / total),
                quantile(now, total, 0.5),
                quantile(now, total, 0.95),
                quantile(now, total, 0.99),
                quantile(now, total, 0.999),
                quantile(now, total, 1));
    }

    private static Duration quantile(long[] cells, long total, double part) {
        long rank = Math.max(1, (long) Math.ceil(total * part));
        long seen = 0;
        for (long cell : cells) {
            seen += cell & MAX_COUNT;
            if (seen >= rank) {
                return Duration.ofNanos(nanosOf((int) (cell >>> COUNT_BITS)));
            }
        }
        throw new AssertionError("there are " + total + " times, not " + seen);
    }
}
