package io.balsa.raft.benchmarks.coordination;

import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.support.Labels;

/** Which keys are watched during a load of writes. Each watch has a prefix of its own, with one key. */
public enum Watches {
    /** The baseline. */
    NO_WATCHES,
    /** The watched keys are never written. */
    UNCHANGED_WATCHES,
    /** Every write changes a watched key. */
    CHANGING_WATCHES;

    /**
     * What the watchers saw.
     *
     * @param answersPerSecond the reply rate of all watches together, during the measurement
     * @param catchUpMillis the time from the last write's acknowledgement until every watch had its key's last value
     */
    public record Result(double answersPerSecond, double catchUpMillis) {

        String toLine() {
            return LoadResult.Line.of(answersPerSecond, catchUpMillis);
        }

        public static Result ofLine(String line) {
            double[] numbers = LoadResult.Line.numbers(line, 2);
            return new Result(numbers[0], numbers[1]);
        }
    }

    public String label() {
        return Labels.of(this);
    }
}
