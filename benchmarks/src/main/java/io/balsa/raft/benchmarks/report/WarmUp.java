package io.balsa.raft.benchmarks.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/**
 * Loads a subject until its JIT compilers are nearly idle and its rate has stopped rising, or a time limit has passed. The
 * loads take short turns, because starting and stopping a load runs code that would otherwise be compiled during the
 * measured rounds.
 */
public final class WarmUp {

    private static final double TURN_SECONDS = 3;
    private static final double MIN_TURN_SECONDS = 1;
    private static final double WARM_JIT_PERCENT = 3;
    private static final double MAX_WARM_GROWTH = 1.03;

    /** The compiler works in bursts, so one quiet turn proves little. */
    private static final int MIN_QUIET_TURNS = 3;

    private final double limitSeconds;
    private final int maxTries;
    private final DoubleSupplier clockSeconds;

    /** A warm-up that gives up after {@code maxTries} consecutive failed turns. A limit of zero disables it. */
    public WarmUp(double limitSeconds, int maxTries) {
        this(limitSeconds, maxTries, () -> System.nanoTime() / 1e9);
    }

    WarmUp(double limitSeconds, int maxTries, DoubleSupplier clockSeconds) {
        this.limitSeconds = limitSeconds;
        this.maxTries = maxTries;
        this.clockSeconds = clockSeconds;
    }

    /** One of a subject's loads. */
    public interface Load {

        /**
         * Runs for this time, and returns values that include {@link Rounds#JIT_PERCENT} if the system reports it. The
         * first value whose name ends in {@code /s} is the rate.
         */
        Map<String, Double> run(double seconds) throws IOException, InterruptedException;
    }

    /** Runs the loads in turn, each at least once, and prints how it ended. */
    public void run(String subject, List<Load> loads) throws IOException, InterruptedException {
        if (limitSeconds == 0 || loads.isEmpty()) {
            return;
        }
        double turnSeconds = Math.max(MIN_TURN_SECONDS, Math.min(TURN_SECONDS, limitSeconds / loads.size()));
        int window = Math.max(MIN_QUIET_TURNS, loads.size());
        List<Double> percents = new ArrayList<>();
        List<Double> rates = new ArrayList<>();
        double start = clockSeconds.getAsDouble();
        double elapsed;
        double recent;
        boolean warm;
        do {
            Map<String, Double> values = takeTurn(subject, loads.get(percents.size() % loads.size()), turnSeconds);
            percents.add(values.getOrDefault(Rounds.JIT_PERCENT, Double.NaN));
            rates.add(rateIn(values));
            elapsed = clockSeconds.getAsDouble() - start;
            recent = percents.stream()
                    .skip(Math.max(0, percents.size() - window))
                    .mapToDouble(Double::doubleValue)
                    .average()
                    .orElseThrow();
            warm = percents.size() >= window && recent <= WARM_JIT_PERCENT && hasLevelledOff(rates, loads.size());
        } while (!warm && (elapsed < limitSeconds || percents.size() < loads.size()));
        System.out.printf(
                Locale.ROOT,
                "warm-up  %-12s  %s after %.0f s  %s %.1f  last rate %.0f%n",
                subject,
                warm ? "warm" : "stopped at the limit",
                elapsed,
                Rounds.JIT_PERCENT,
                recent,
                rates.get(rates.size() - 1));
    }

    private Map<String, Double> takeTurn(String subject, Load load, double seconds)
            throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                return load.run(seconds);
            } catch (IllegalStateException e) {
                if (tries == maxTries) {
                    throw e;
                }
                System.err.println("a warm-up turn of " + subject + " failed: " + e.getMessage());
            }
        }
    }

    private static double rateIn(Map<String, Double> values) {
        return values.entrySet().stream()
                .filter(value -> value.getKey().endsWith("/s"))
                .mapToDouble(Map.Entry::getValue)
                .findFirst()
                .orElse(Double.NaN);
    }

    /**
     * Compares the last third of the turns with the third before it, load by load. The garbage collector's work can fade
     * over minutes, and between neighbouring turns the noise would hide so slow a rise.
     */
    private static boolean hasLevelledOff(List<Double> rates, int loads) {
        int span = (Math.max(MIN_QUIET_TURNS, rates.size() / 3) + loads - 1) / loads * loads;
        if (rates.size() < 2 * span) {
            return false;
        }
        double meanLogGrowth = IntStream.range(rates.size() - span, rates.size())
                .mapToDouble(turn -> Math.log(rates.get(turn) / rates.get(turn - span)))
                .filter(Double::isFinite)
                .average()
                .orElse(0);
        return Math.exp(meanLogGrowth) <= MAX_WARM_GROWTH;
    }
}
