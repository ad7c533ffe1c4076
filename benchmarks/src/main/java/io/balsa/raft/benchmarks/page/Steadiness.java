package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Decides whether a run was steady enough to publish. */
final class Steadiness {

    /** The spread of fewer rounds says too little. */
    private static final int MIN_BASELINE_ROUNDS = 3;

    /** A core that another guest starts to share is up to 1.5 times slower, but seldom for whole rounds. */
    private static final double MAX_BASELINE_SPREAD = 1.4;

    private Steadiness() {}

    /** The upper quartile divided by the lower. Like the median, it ignores one outlier on each side of five rounds. */
    static double spread(double[] sorted) {
        int quartile = (sorted.length - 1) / 4;
        return sorted[sorted.length - 1 - quartile] / sorted[quartile];
    }

    /** A line for each row that is unfit to publish. */
    static List<String> problems(Run run) {
        return run.rows().stream()
                .flatMap(row ->
                        problem(run, row)
                                .map(problem -> row.subject() + " (" + run.setting(row) + "): " + problem)
                                .stream())
                .toList();
    }

    private static Optional<String> problem(Run run, Run.Row row) {
        if (row.fields().has(Rounds.DISTURBED)) {
            return Optional.of(Run.whole(row.value(Rounds.DISTURBED)) + " of its rounds stayed disturbed");
        }
        int rounds = row.fields().path(Run.CALIBRATED).asInt(0);
        if (rounds == 0) {
            return Optional.of("its rounds have no calibration of the machine");
        }
        if (!row.subject().equals(run.baseline())) {
            return Optional.empty();
        }
        if (rounds < MIN_BASELINE_ROUNDS) {
            return Optional.of("the baseline needs at least " + MIN_BASELINE_ROUNDS + " rounds");
        }
        double spread = row.value(Run.SPREAD);
        return spread <= MAX_BASELINE_SPREAD
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "the baseline's rounds spread by a factor of %.2f; the limit is %.2f",
                        spread,
                        MAX_BASELINE_SPREAD));
    }
}
