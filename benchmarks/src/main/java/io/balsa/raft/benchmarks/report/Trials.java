package io.balsa.raft.benchmarks.report;

import io.balsa.raft.benchmarks.measure.Calibrator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Times from a fault to the first commit, with their median and maximum. */
public final class Trials {

    private static final String FIRST_COMMIT = "first commit ms";
    private static final int MAX_TRIES = 3;

    private final List<Series> series = new ArrayList<>();
    private final Rounds rounds;

    private record Series(String subject, Setting setting, Trial trial) {}

    public Trials(Calibrator calibrator) {
        rounds = new Rounds(List.of(FIRST_COMMIT), MAX_TRIES, calibrator);
    }

    /** An operation that returns its measured duration. */
    public interface Trial {
        Duration run() throws IOException, InterruptedException;
    }

    public void add(String subject, Setting setting, Trial trial) {
        series.add(new Series(subject, setting, trial));
    }

    /** Runs the added trials in turn, {@code count} times each. */
    public Report run(int count) throws IOException, InterruptedException {
        for (int number = 1; number <= count; number++) {
            for (Series each : series) {
                rounds.add(
                        number,
                        each.subject(),
                        each.setting(),
                        () -> Map.of(FIRST_COMMIT, each.trial().run().toNanos() / 1e6));
            }
        }
        rounds.repeatDisturbed();
        for (Series each : series) {
            double worst = rounds.measurements().stream()
                    .filter(measured -> measured.subject().equals(each.subject())
                            && measured.setting().equals(each.setting()))
                    .mapToDouble(measured -> measured.value(FIRST_COMMIT))
                    .max()
                    .orElseThrow();
            rounds.addOnce(each.subject(), each.setting(), () -> Map.of("the worst", worst));
        }
        List<String> subjects = series.stream().map(Series::subject).distinct().toList();
        return new Report(subjects, Optional.empty(), List.of(FIRST_COMMIT), rounds.measurements());
    }
}
