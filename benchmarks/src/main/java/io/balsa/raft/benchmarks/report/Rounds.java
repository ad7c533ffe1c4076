package io.balsa.raft.benchmarks.report;

import io.balsa.raft.benchmarks.measure.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Collects interleaved rounds. A failed or disturbed round is reported and repeated. */
public final class Rounds {

    /**
     * What goes on beside the processes under test counts as a disturbance from here on, in cores. It cannot be less: the
     * kernel's own threads, which write files and carry packets for the processes under test, belong to none of them, and
     * use up to 0.27 of a core for null replication alone.
     */
    private static final double MAX_CORES_OF_OTHERS = 0.35;

    /** 1 in a round that was disturbed in every try. */
    public static final String DISTURBED = "disturbed";

    /** The tries of a round that were discarded because a request failed. */
    public static final String FAILED_TRIES = "failed tries";

    private final Collection<String> shown;
    private final int maxTries;
    private final List<Measurement> measurements = new ArrayList<>();

    /**
     * No measurements yet.
     *
     * @param shown the values that are printed of each round
     * @param maxTries how often a round is measured at most
     */
    public Rounds(Collection<String> shown, int maxTries) {
        this.maxTries = maxTries;
        this.shown = shown;
    }

    /** Measures one subject. */
    public interface Trial {

        /**
         * Returns the values by their names.
         *
         * @throws IllegalStateException if there is nothing to be learned from it
         */
        Map<String, Double> measure() throws IOException, InterruptedException;
    }

    /** Adds what the trial measures; round 0 is not counted, for the compilers are still at work. */
    public void add(int round, String subject, Setting setting, Trial trial) throws IOException, InterruptedException {
        Measurement measured = new Measurement(subject, setting, measure(round, subject, trial));
        if (round > 0) {
            measurements.add(measured);
        }
        StringBuilder line =
                new StringBuilder(String.format(Locale.ROOT, "round %d  %-12s  %s", round, subject, setting));
        for (String name : shown) {
            line.append(String.format(Locale.ROOT, "  %s %.2f", name, measured.value(name)));
        }
        System.out.println(line);
    }

    /** Adds what is not measured in each round. */
    public void note(String subject, Setting setting, Trial trial) throws IOException, InterruptedException {
        measurements.add(new Measurement(subject, setting, measure(0, subject, trial)));
    }

    private Map<String, Double> measure(int round, String subject, Trial trial)
            throws IOException, InterruptedException {
        Map<String, Double> best = Map.of();
        int failed = 0;
        for (int attempt = 1; attempt <= maxTries; attempt++) {
            try {
                Map<String, Double> values = trial.measure();
                if (round == 0
                        || !(coresOfOthers(values) > MAX_CORES_OF_OTHERS)) { // true for what is not a number, too
                    return with(values, FAILED_TRIES, failed);
                }
                if (best.isEmpty() || coresOfOthers(values) < coresOfOthers(best)) {
                    best = values;
                }
                tell(round, subject, "other processes used %.2f cores".formatted(coresOfOthers(values)));
            } catch (IllegalStateException e) {
                if (attempt == maxTries && best.isEmpty()) {
                    throw e;
                }
                failed++;
                tell(round, subject, String.valueOf(e.getMessage()));
            }
        }
        tell(round, subject, "the least disturbed of " + maxTries + " tries counts");
        return with(with(best, FAILED_TRIES, failed), DISTURBED, 1);
    }

    private static Map<String, Double> with(Map<String, Double> values, String name, int count) {
        Map<String, Double> all = new LinkedHashMap<>(values);
        if (count > 0) {
            all.put(name, (double) count);
        }
        return all;
    }

    private static double coresOfOthers(Map<String, Double> values) {
        return values.getOrDefault(Machine.CORES_OF_OTHERS, Double.NaN);
    }

    private static void tell(int round, String subject, String what) {
        System.err.println("round " + round + " of " + subject + " is disturbed: " + what);
    }

    public List<Measurement> measurements() {
        return measurements;
    }
}
