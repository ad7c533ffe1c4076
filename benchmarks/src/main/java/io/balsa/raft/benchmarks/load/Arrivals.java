package io.balsa.raft.benchmarks.load;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * A schedule of independent requests with a deadline. The parent sends the same schedule to several processes, and merges the
 * latencies that they return. All times are in seconds, and a request that fails or is late has the deadline as its latency.
 */
public final class Arrivals {

    public static final Duration DEADLINE = Duration.ofSeconds(3);

    private static final double MISSED = (double) DEADLINE.toSeconds();

    private final double[] due;

    /** A mean rate that lasts from the end of the previous phase. */
    public record Phase(int perSecond, double until) {}

    private Arrivals(double[] due) {
        this.due = due;
    }

    public static Arrivals poisson(long seed, Phase... phases) {
        SplittableRandom random = new SplittableRandom(seed);
        DoubleStream.Builder due = DoubleStream.builder();
        double from = 0;
        for (Phase phase : phases) {
            DoubleStream.iterate(
                            from, at -> at < phase.until(), at -> at + random.nextExponential() / phase.perSecond())
                    .skip(1)
                    .forEach(due);
            from = phase.until();
        }
        return new Arrivals(due.build().toArray());
    }

    public static Arrivals ofWord(String word) {
        return new Arrivals(parse(word));
    }

    public String toWord() {
        return format(Arrays.stream(due));
    }

    /** Starts each request when it is due, counted from this wall-clock time, and returns the latencies for {@link #outcomes}. */
    public String play(long startEpochMillis, Supplier<CompletableFuture<?>> request) {
        long start = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(startEpochMillis - System.currentTimeMillis());
        List<CompletableFuture<Double>> latencies = Arrays.stream(due)
                .mapToObj(at -> send(start + (long) (at * 1e9), request))
                .toList();
        return format(latencies.stream().mapToDouble(CompletableFuture::join));
    }

    private static CompletableFuture<Double> send(long dueNanos, Supplier<CompletableFuture<?>> request) {
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        return request.get()
                .handle((result, failure) -> failure == null ? (System.nanoTime() - dueNanos) / 1e9 : MISSED)
                .completeOnTimeout(MISSED, DEADLINE.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Takes each request's best latency in any process. */
    public Outcomes outcomes(List<String> played) {
        List<double[]> all = played.stream().map(Arrivals::parse).toList();
        return new Outcomes(IntStream.range(0, due.length)
                .mapToObj(i -> new Outcome(
                        due[i], all.stream().mapToDouble(one -> one[i]).reduce(MISSED, Math::min)))
                .toList());
    }

    private static String format(DoubleStream times) {
        return times.mapToObj(time -> Long.toString(Math.round(time * 1e6))).collect(Collectors.joining(","));
    }

    private static double[] parse(String micros) {
        return Arrays.stream(micros.split(","))
                .mapToDouble(time -> Long.parseLong(time) / 1e6)
                .toArray();
    }

    /** When a request was due, and how long it took from then. */
    public record Outcome(double due, double latency) {}

    /** The outcomes of a whole schedule. */
    public record Outcomes(List<Outcome> all) {

        /** The rate of acknowledgements that arrived in this period and met their deadline. */
        public double usefulPerSecond(double from, double to) {
            return all.stream()
                            .filter(one -> one.latency() < MISSED)
                            .mapToDouble(one -> one.due() + one.latency())
                            .filter(at -> at >= from && at < to)
                            .count()
                    / (to - from);
        }

        /** A quantile of the latency of the requests that were due in this period; NaN if there were none. */
        public double millis(double quantile, double from, double to) {
            double[] sorted = all.stream()
                    .filter(one -> one.due() >= from && one.due() < to)
                    .mapToDouble(Outcome::latency)
                    .sorted()
                    .toArray();
            return sorted.length == 0 ? Double.NaN : 1000 * sorted[(int) (quantile * (sorted.length - 1))];
        }

        /** When the last request was due that failed or took at least this long; zero if none did. */
        public double lastSlowerThan(double latency) {
            return all.stream()
                    .filter(one -> one.latency() >= latency)
                    .mapToDouble(Outcome::due)
                    .reduce(0, Math::max);
        }
    }
}
