package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The Markdown tables of the page, and the formats of its figures. */
final class Table {

    private Table() {}

    /** A line for each subject, and a column for each load. */
    static String of(String title, Run run, Function<Run.Row, String> cell) {
        return of(title, run, row -> code(row.subject()), Run.Row::loadInWords, cell);
    }

    /** Lines and columns in the order in which the rows first name them. */
    static String of(
            String title,
            Run run,
            Function<Run.Row, String> lineOf,
            Function<Run.Row, String> columnOf,
            Function<Run.Row, String> cell) {
        List<String> columns = run.rows().stream().map(columnOf).distinct().toList();
        StringBuilder table = new StringBuilder(header(title, columns));
        for (String label : run.rows().stream().map(lineOf).distinct().toList()) {
            List<String> cells = columns.stream()
                    .map(column -> run.rows().stream()
                            .filter(row -> lineOf.apply(row).equals(label)
                                    && columnOf.apply(row).equals(column))
                            .map(cell)
                            .findFirst()
                            .orElse(""))
                    .toList();
            table.append(line(label, cells));
        }
        return table + "\n";
    }

    /** A line for each load, and a column for each subject. */
    static String byLoad(String title, Run run, Function<Run.Row, String> cell) {
        return of(title, run, Run.Row::loadInWords, row -> code(row.subject()), cell);
    }

    /** The label's column is aligned left, and the figures' right. */
    static String header(String label, List<String> figures) {
        return line(label, figures) + "|---|" + "--:|".repeat(figures.size()) + "\n";
    }

    static String line(String label, List<String> figures) {
        return "| " + label + " | " + String.join(" | ", figures) + " |\n";
    }

    /** One or more items, as in "a, b and c". */
    static String list(List<String> items) {
        int last = items.size() - 1;
        return (last == 0 ? "" : String.join(", ", items.subList(0, last)) + " and ") + items.get(last);
    }

    static String code(String subject) {
        return "`" + subject + "`";
    }

    static String rate(Run.Row row) {
        return significant(row.value(Run.RATE));
    }

    /** The remark for a comparison that the rounds leave undecided. */
    static String overlap(Run.Row own, Run.Row other) {
        return own.lowest() <= other.highest() && other.lowest() <= own.highest() ? " (the rounds overlap)" : "";
    }

    /** Converts a figure that is stored in microseconds. */
    static String millis(Run.Row row, String figure) {
        return significant(row.value(figure) / 1000);
    }

    /** Only a run's main figure has a range. */
    static String withRange(Run.Row row, String mainFigure) {
        return withRange(row, mainFigure, 1);
    }

    /** Like {@link #withRange(Run.Row, String)}, with each value multiplied by a factor. */
    static String withRange(Run.Row row, String mainFigure, double factor) {
        String range = row.value(Run.CALIBRATED) == 1
                ? "one round"
                : significant(factor * row.lowest()) + "–" + significant(factor * row.highest());
        return significant(factor * row.value(mainFigure)) + " (" + range + count(row, Rounds.DISTURBED)
                + count(row, Rounds.FAILED_TRIES) + ")";
    }

    private static String count(Run.Row row, String name) {
        return row.fields().has(name) ? "; " + name + ": " + Run.whole(row.value(name)) : "";
    }

    /** Two decimals; empty for what was not measured. */
    static String ratio(double number) {
        return Double.isFinite(number) ? String.format(Locale.ROOT, "%.2f", number) : "";
    }

    /** At most three significant digits; empty for what was not measured. */
    static String significant(double number) {
        if (!Double.isFinite(number)) {
            return "";
        }
        BigDecimal rounded =
                BigDecimal.valueOf(number).round(new MathContext(3)).stripTrailingZeros();
        return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
    }
}
