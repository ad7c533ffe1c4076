package io.balsa.raft.benchmarks.load;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** The result of a load run; latencies are in microseconds. */
public record LoadResult(double operations, double seconds, double p50, double p99, double p999, double max) {

    /** Combines loads that ran at the same time: the rates add up, and each latency is the worse one. */
    public LoadResult plus(LoadResult other) {
        return new LoadResult(
                operations + other.operations * seconds / other.seconds,
                seconds,
                Math.max(p50, other.p50),
                Math.max(p99, other.p99),
                Math.max(p999, other.p999),
                Math.max(max, other.max));
    }

    public String toLine() {
        return Line.of(operations, seconds, p50, p99, p999, max);
    }

    public static LoadResult ofLine(String line) {
        double[] numbers = Line.numbers(line, 6);
        return new LoadResult(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5]);
    }

    /** Numbers in a line of text. */
    public static final class Line {

        private Line() {}

        public static String of(double... numbers) {
            return DoubleStream.of(numbers).mapToObj(Double::toString).collect(Collectors.joining(" "));
        }

        public static double[] numbers(String line, int count) {
            double[] numbers = Arrays.stream(line.split(" ", -1))
                    .mapToDouble(Double::parseDouble)
                    .toArray();
            if (numbers.length != count) {
                throw new IllegalStateException("expected " + count + " numbers, not: " + line);
            }
            return numbers;
        }
    }
}
