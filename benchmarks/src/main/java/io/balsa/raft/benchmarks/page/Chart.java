package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.RateCurve;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An SVG chart with a line for each subject. */
final class Chart {

    static final String LATENCY_FILE = "performance.svg";
    static final String LATENCY_TITLE = "Commit latency against throughput";
    static final String WARM_UP_FILE = "performance-warm-up.svg";
    static final String OVERLOAD_FILE = "performance-overload.svg";

    private static final String WARM_UP_TITLE = "Commit rate after a cold start";
    private static final String OVERLOAD_TITLE = "Useful commits against offered load";
    private static final List<String> COLORS =
            List.of("#666666", "#0072b2", "#56b4e9", "#d55e00", "#009e73", "#cc79a7");
    private static final int WIDTH = 900;
    private static final int MARGIN = 60;
    private static final int PLOT_WIDTH = 345;
    private static final int TOP = 70;
    private static final int BOTTOM = 360;

    /** An axis whose ticks are evenly spaced between two coordinates. StrictMath gives every platform the same file. */
    private record Axis(List<Double> ticks, DoubleUnaryOperator scale, int from, int to) {

        /** Over whole decades. */
        static Axis logarithmic(DoubleStream values, int from, int to) {
            DoubleSummaryStatistics range = values.map(StrictMath::log10).summaryStatistics();
            List<Double> ticks = IntStream.rangeClosed(
                            (int) Math.floor(range.getMin()), (int) Math.floor(range.getMax()) + 1)
                    .mapToObj(power -> StrictMath.pow(10, power))
                    .toList();
            return new Axis(ticks, StrictMath::log10, from, to);
        }

        /** From zero, in round steps. */
        static Axis linear(DoubleStream values, int from, int to) {
            double max = values.reduce(1, Math::max);
            double decade = StrictMath.pow(10, Math.floor(StrictMath.log10(max)));
            double step = max > 3 * decade ? decade : decade / 2;
            List<Double> ticks = IntStream.rangeClosed(0, (int) Math.ceil(max / step))
                    .mapToObj(i -> i * step)
                    .toList();
            return new Axis(ticks, DoubleUnaryOperator.identity(), from, to);
        }

        long at(double value) {
            double low = scale.applyAsDouble(ticks.get(0));
            double high = scale.applyAsDouble(ticks.get(ticks.size() - 1));
            return Math.round(from + (to - from) * (scale.applyAsDouble(value) - low) / (high - low));
        }
    }

    record Plot(String title, String file, String svg) {}

    private record Point(double x, double y) {}

    private final List<Run.Row> rows;
    private final List<String> subjects;
    private final StringBuilder svg = new StringBuilder();

    private Chart(List<Run.Row> rows) {
        this.rows = rows;
        subjects = rows.stream().map(Run.Row::subject).distinct().toList();
        if (subjects.size() > COLORS.size()) {
            throw new IllegalArgumentException("a chart can show at most " + COLORS.size() + " subjects");
        }
    }

    /** The p50 and p99 latency against throughput under the async load. */
    static String ofLatency(Run run) {
        List<Run.Row> rows = run.rows().stream()
                .filter(row -> row.kind().equals("async") && row.value(Run.P50) > 0)
                .sorted(Comparator.comparingDouble(row -> row.value("concurrency")))
                .toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException("the chart needs a first run with the async load");
        }
        Chart chart = new Chart(rows);
        chart.begin(LATENCY_TITLE);
        chart.latencyPanel(MARGIN, Run.P50, "p50 latency (ms)");
        chart.latencyPanel(MARGIN + WIDTH / 2, Run.P99, "p99 latency (ms)");
        return chart.end(chart.closedLoop() + "Logarithmic axes; lower right is better.");
    }

    /** The chart in a scenario's section, if it has one. */
    static Optional<Plot> of(Run run) {
        return run.scenario().filter(scenario -> !run.rows().isEmpty()).flatMap(scenario -> switch (scenario) {
            case COLD_START -> Optional.of(new Plot(WARM_UP_TITLE, WARM_UP_FILE, ofWarmUp(run)));
            case BURST -> Optional.of(new Plot(OVERLOAD_TITLE, OVERLOAD_FILE, ofOverload(run)));
            default -> Optional.empty();
        });
    }

    private static String ofOverload(Run run) {
        List<Run.Row> rows = run.rows().stream()
                .sorted(Comparator.comparingDouble(row -> row.value("rate")))
                .toList();
        Axis x = Axis.linear(rows.stream().mapToDouble(row -> row.value("rate")), MARGIN, WIDTH - MARGIN);
        Axis y = Axis.linear(rows.stream().mapToDouble(row -> row.value(Run.USEFUL)), BOTTOM, TOP);
        Chart chart = new Chart(rows);
        chart.begin(OVERLOAD_TITLE);
        chart.grid(x, "offered commands/s", y, "commits/s acknowledged within 3 s", 1);
        chart.lines(x, y, row -> Stream.of(new Point(row.value("rate"), row.value(Run.USEFUL))));
        return chart.end(
                "Independent arrivals; the capacity is 100 commands/s. Subjects with equal results hide each other.");
    }

    /** The rate of a cold start over time. */
    private static String ofWarmUp(Run run) {
        List<Point> points = run.rows().stream().flatMap(Chart::curve).toList();
        Axis x = Axis.linear(points.stream().mapToDouble(Point::x), MARGIN, WIDTH - MARGIN);
        Axis y = Axis.linear(points.stream().mapToDouble(Point::y), BOTTOM, TOP);
        Chart chart = new Chart(run.rows());
        chart.begin(WARM_UP_TITLE);
        chart.grid(x, "seconds since the first command", y, "thousand commits/s", 1000);
        chart.lines(x, y, Chart::curve);
        return chart.end(
                chart.closedLoop() + "Each point covers the " + RateCurve.STEP_SECONDS + " seconds before it.");
    }

    private static Stream<Point> curve(Run.Row row) {
        return row.curveSeconds().mapToObj(end -> new Point(end, row.value(RateCurve.point(end))));
    }

    private void begin(String title) {
        svg.append("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + WIDTH
                + " 440' font-family='sans-serif' font-size='13'>\n");
        svg.append("<title>" + title + "</title>\n");
        svg.append("<rect width='100%' height='100%' fill='white'/>\n");
        for (int i = 0; i < subjects.size(); i++) {
            int left = MARGIN + i * (WIDTH - MARGIN) / subjects.size();
            dot(left + 4, 20, COLORS.get(i));
            text(left + 14, 24, "start", subjects.get(i));
        }
    }

    private String closedLoop() {
        String sizes = rows.stream()
                .map(row -> Run.whole(row.value("concurrency")))
                .distinct()
                .collect(Collectors.joining(" / "));
        return "One application thread with " + sizes + " commands outstanding. ";
    }

    private String end(String note) {
        text(WIDTH / 2, BOTTOM + 66, "middle", note);
        return svg.append("</svg>\n").toString();
    }

    private void latencyPanel(int left, String latency, String title) {
        Axis x = Axis.logarithmic(rows.stream().mapToDouble(Chart::thousands), left, left + PLOT_WIDTH);
        Axis y = Axis.logarithmic(
                rows.stream().flatMapToDouble(row -> DoubleStream.of(row.value(Run.P50), row.value(Run.P99))),
                BOTTOM,
                TOP);
        grid(x, "thousand commits/s", y, title, 1000);
        lines(x, y, row -> Stream.of(new Point(thousands(row), row.value(latency))));
    }

    private static double thousands(Run.Row row) {
        return row.value(Run.RATE) / 1000;
    }

    /** The vertical axis is labelled in multiples of {@code yUnit}. */
    private void grid(Axis x, String xTitle, Axis y, String yTitle, int yUnit) {
        int left = x.from();
        int width = x.to() - left;
        text(left, TOP - 12, "start", yTitle);
        text(left + width / 2, BOTTOM + 38, "middle", xTitle);
        for (double tick : x.ticks()) {
            svg.append("<path d='M" + x.at(tick) + " " + TOP + "V" + BOTTOM + "' stroke='#ddd'/>\n");
            text(x.at(tick), BOTTOM + 18, "middle", Table.significant(tick));
        }
        for (double tick : y.ticks()) {
            svg.append("<path d='M" + left + " " + y.at(tick) + "h" + width + "' stroke='#ddd'/>\n");
            text(left - 8, y.at(tick) + 4, "end", Table.significant(tick / yUnit));
        }
    }

    private void lines(Axis x, Axis y, Function<Run.Row, Stream<Point>> pointsOf) {
        for (int i = 0; i < subjects.size(); i++) {
            List<String> points = new ArrayList<>();
            String subject = subjects.get(i);
            List<Point> line = rows.stream()
                    .filter(row -> row.subject().equals(subject))
                    .flatMap(pointsOf)
                    .toList();
            for (Point point : line) {
                long across = x.at(point.x());
                long down = y.at(point.y());
                dot(across, down, COLORS.get(i));
                points.add(across + "," + down);
            }
            svg.append("<polyline points='" + String.join(" ", points) + "' fill='none' stroke-width='2' stroke='"
                    + COLORS.get(i) + "'/>\n");
        }
    }

    private void dot(long x, long y, String color) {
        svg.append("<circle cx='" + x + "' cy='" + y + "' r='4' fill='" + color + "'/>\n");
    }

    private void text(long x, long y, String anchor, String text) {
        svg.append("<text x='" + x + "' y='" + y + "' text-anchor='" + anchor + "'>" + text + "</text>\n");
    }
}
