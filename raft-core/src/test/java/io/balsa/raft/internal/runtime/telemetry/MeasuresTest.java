package io.balsa.raft.internal.runtime.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.access.Durations;
import io.balsa.raft.metrics.Latencies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("MeasuresTest: Histograms, stopwatches and rates")
class MeasuresTest {

    @Test
    @DisplayName("A histogram bucket is accurate to 7%, from a nanosecond to a century")
    void isRightEverywhere() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100_000; i++) {
            long nanos = random.nextLong(Long.MAX_VALUE) >>> random.nextInt(63);
            int bucket = Histogram.bucketOf(nanos);
            double middle = Histogram.nanosOf(bucket);

            assertThat(Math.abs(middle - nanos) <= 0.07 * nanos)
                    .as("%d ns counts as %f", nanos, middle)
                    .isTrue();
            assertThat(Histogram.bucketOf((long) middle)).isEqualTo(bucket);
        }
    }

    @Test
    @DisplayName("A histogram reports the count, mean and quantiles of its samples")
    void tellsQuantiles() {
        Histogram histogram = new Histogram();
        assertThat(histogram.read()).isEqualTo(Latencies.NONE);

        for (int millis = 1; millis <= 1000; millis++) {
            histogram.record(TimeUnit.MILLISECONDS.toNanos(millis), 2);
        }

        Latencies times = histogram.read();
        assertThat(times.count()).isEqualTo(2000);
        assertThat(times.mean()).isEqualTo(Duration.ofNanos(500_500_000));
        assertThat((double) times.p50().toMillis()).isCloseTo(500, Percentage.withPercentage(7));
        assertThat((double) times.p95().toMillis()).isCloseTo(950, Percentage.withPercentage(7));
        assertThat((double) times.p99().toMillis()).isCloseTo(990, Percentage.withPercentage(7));
        assertThat((double) times.max().toMillis()).isCloseTo(1000, Percentage.withPercentage(7));
    }

    @Test
    @DisplayName("A histogram reports the bucket of the exact quantile, in whatever order the samples come")
    void agreesWithSortedSamples() {
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Histogram histogram = new Histogram();
            List<Long> samples = new ArrayList<>(List.of(0L));
            histogram.record(-1, 1);

            for (int left = random.nextInt(1000); left > 0; left--) {
                long nanos = random.nextLong(1L << 50) >>> random.nextInt(50);
                int count = random.nextInt(4);
                histogram.record(nanos, count);
                samples.addAll(Collections.nCopies(count, nanos));
            }

            Collections.sort(samples);
            long sum = samples.stream().mapToLong(Long::longValue).sum();
            assertThat(histogram.read())
                    .as("seed %d", seed)
                    .isEqualTo(new Latencies(
                            samples.size(),
                            Duration.ofNanos(sum / samples.size()),
                            quantile(samples, 0.5),
                            quantile(samples, 0.95),
                            quantile(samples, 0.99),
                            quantile(samples, 0.999),
                            quantile(samples, 1)));
        }
    }

    @Test
    @DisplayName("A histogram keeps its highest bucket last")
    void ordersTheHighestBucket() {
        Histogram histogram = new Histogram();

        histogram.record(Long.MAX_VALUE - 2, 1);
        histogram.record(1, 2);

        assertThat(histogram.read().p50()).isEqualTo(Duration.ofNanos(1));
        assertThat(histogram.read().max().toNanos()).isCloseTo(Long.MAX_VALUE, Percentage.withPercentage(7));
    }

    private static Duration quantile(List<Long> sorted, double part) {
        long exact = sorted.get((int) Math.ceil(sorted.size() * part) - 1);
        return Duration.ofNanos(Histogram.nanosOf(Histogram.bucketOf(exact)));
    }

    @Test
    void untimedOperationsAreCountedExactlyOnceTheyFinish() {
        Stopwatch watch = new Stopwatch(Durations.Kind.COMMIT);
        Random random = new Random(1);
        long last = 0;
        long finished = 0;
        long counted = 0;
        for (int step = 0; step < 5000; step++) {
            long replaced = step > 0 && random.nextInt(8) == 0 ? random.nextLong(last - finished + 1) : 0;
            int count = 1 + random.nextInt(3);
            last += count - replaced;
            watch.begin(last, count, step, step % 16 == 0);
            finished = step == 0 || random.nextInt(4) == 0 ? last : finished;
            watch.end(finished, step + 1, (kind, nanos) -> {});

            assertThat(watch.read().count()).isBetween(finished == last ? last : counted, finished);
            counted = watch.read().count();
        }
    }

    @Test
    void anUntimedOperationHasAnAge() {
        Stopwatch watch = new Stopwatch(Durations.Kind.SYNC);
        watch.begin(1, 1, 100, false);
        watch.begin(2, 1, 150, false);
        assertThat(watch.oldestNanos(400)).isEqualTo(300);

        watch.end(2, 500, (kind, nanos) -> {});

        assertThat(watch.oldestNanos(600)).isZero();
    }

    @Test
    @DisplayName("A stopwatch times entries that end in order, up to its capacity")
    void times() {
        List<Long> reported = new ArrayList<>();
        Durations.Listener listener = (kind, nanos) -> reported.add(nanos);
        Stopwatch watch = new Stopwatch(Durations.Kind.COMMIT);

        watch.begin(5, 5, 0, true);
        watch.begin(7, 2, 100, true);
        watch.end(6, 1000, listener);
        assertThat(watch.read().count()).isEqualTo(5);
        watch.end(7, 1000, listener);
        assertThat(watch.read().count()).isEqualTo(7);
        assertThat(reported).containsExactly(1000L, 900L);

        for (int i = 0; i < 10_000; i++) {
            watch.begin(10 + i, 1, 0, true);
        }
        watch.end(100_000, 1, listener);
        assertThat(watch.read().count()).isEqualTo(7 + 10_000);
        assertThat(reported).hasSize(2 + 4096);
    }

    @Test
    @DisplayName("A stopwatch forgets replaced entries")
    void forgetsWhatWasReplaced() {
        List<Long> reported = new ArrayList<>();
        Durations.Listener listener = (kind, nanos) -> reported.add(nanos);
        Stopwatch watch = new Stopwatch(Durations.Kind.COMMIT);

        watch.begin(4, 4, 0, true);
        watch.begin(10, 6, 0, true);
        watch.begin(12, 2, 500, true);
        watch.begin(7, 1, 1000, true); // 7 to 12 of before are no more
        watch.end(7, 1000, listener);

        assertThat(watch.read().count()).isEqualTo(7);
        assertThat(reported).containsExactly(1000L, 1000L, 0L);
        assertThat(watch.oldestNanos(5000)).isZero();
        watch.begin(8, 1, 2000, true);
        assertThat(watch.oldestNanos(5000)).isEqualTo(3000);
    }

    @Test
    @DisplayName("A rate covers the last ten seconds")
    void tellsARate() {
        long second = TimeUnit.SECONDS.toNanos(1);
        long start = Long.MAX_VALUE - 3 * second; // such a clock may run over
        Meter.Rate rate = new Meter.Rate(start);
        assertThat(rate.perSecond(start)).isZero();

        for (int i = 0; i < 100; i++) {
            rate.add(i < 50 ? 1000 : 7, start + i * second);
        }

        assertThat(rate.perSecond(start + 100 * second)).isEqualTo(7);
        assertThat(rate.perSecond(start + 105 * second)).isEqualTo(3.5);
        assertThat(rate.perSecond(start + 200 * second)).isZero();
    }
}
