package io.balsa.raft.testkit.plan;

import io.balsa.raft.testkit.draws.Draws;
import java.util.Locale;

/**
 * The delays and fault rates of all links.
 *
 * @param minDelayNanos the minimum delay
 * @param maxDelayNanos the maximum delay of a message that is not late
 * @param inOrder whether a link preserves order, apart from late and duplicated messages
 * @param loss the probability that a message is dropped
 * @param duplication the probability that it arrives twice
 * @param lateness the probability of a much longer delay, which may span elections
 * @param staleness the probability that a stale duplicate arrives up to a minute later
 */
public record NetworkProfile(
        long minDelayNanos,
        long maxDelayNanos,
        boolean inOrder,
        double loss,
        double duplication,
        double lateness,
        double staleness) {

    /** A short delay and no faults. */
    public static final NetworkProfile RELIABLE = new NetworkProfile(
            /* minDelayNanos= */ 20_000,
            /* maxDelayNanos= */ 200_000,
            /* inOrder= */ true,
            /* loss= */ 0,
            /* duplication= */ 0,
            /* lateness= */ 0,
            /* staleness= */ 0);

    /** A message delayed for longer than this does not block those behind it. */
    public static final long LATE_NANOS = 50_000_000L;

    private static final long MAX_LATE_NANOS = 6_000_000_000L;
    private static final long MAX_STALE_NANOS = 60_000_000_000L;

    /** Draws the fate of one message. */
    Fate fate(Draws draws) {
        if (draws.chance(loss)) {
            return Fate.LOST;
        }
        long delay = draws.chance(lateness)
                ? draws.between(maxDelayNanos, Math.max(maxDelayNanos, MAX_LATE_NANOS))
                : draws.between(minDelayNanos, maxDelayNanos);
        if (draws.chance(duplication)) {
            return new Fate(/* lost= */ false, delay, draws.between(minDelayNanos, 4 * maxDelayNanos));
        }
        if (draws.chance(staleness)) {
            return new Fate(/* lost= */ false, delay, draws.between(maxDelayNanos, MAX_STALE_NANOS));
        }
        return Fate.arrives(delay);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "delay %.3f-%.3f ms, %s, loss %.3f, duplicates %.3f, late %.3f, stale %.4f",
                minDelayNanos / 1e6,
                maxDelayNanos / 1e6,
                inOrder ? "in order" : "in any order",
                loss,
                duplication,
                lateness,
                staleness);
    }
}
