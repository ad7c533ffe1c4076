package io.balsa.raft.benchmarks.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * Loads a subject until its JIT compilers are nearly idle, or a time limit has passed. The loads take short turns, because
 * starting and stopping a load runs code that would otherwise be compiled during the measured rounds.
 */
public final class WarmUp {

    private static final double TURN_SECONDS = 3;
    private static final double MIN_TURN_SECONDS = 1;
    private static final double WARM_JIT_PERCENT = 3;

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

        /** Runs for this time, and returns values that include {@link Rounds#JIT_PERCENT} if the system reports it. */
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
        double start = clockSeconds.getAsDouble();
        double elapsed;
        double recent;
        boolean warm;
        do {
            percents.add(takeTurn(subject, loads.get(percents.size() % loads.size()), turnSeconds));
            elapsed = clockSeconds.getAsDouble() - start;
            recent = percents.stream()
                    .skip(Math.max(0, percents.size() - window))
                    .mapToDouble(Double::doubleValue)
                    .average()
                    .orElseThrow();
            warm = percents.size() >= window && recent <= WARM_JIT_PERCENT;
        } while (!warm && (elapsed < limitSeconds || percents.size() < loads.size()));
        System.out.printf(
                Locale.ROOT,
                "warm-up  %-12s  %s after %.0f s  %s %.1f%n",
                subject,
                warm ? "warm" : "stopped at the limit",
                elapsed,
                Rounds.JIT_PERCENT,
                recent);
    }

    private double takeTurn(String subject, Load load, double seconds) throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                return load.run(seconds).getOrDefault(Rounds.JIT_PERCENT, Double.NaN);
            } catch (IllegalStateException e) {
                if (tries == maxTries) {
                    throw e;
                }
                System.err.println("a warm-up turn of " + subject + " failed: " + e.getMessage());
            }
        }
    }
}
