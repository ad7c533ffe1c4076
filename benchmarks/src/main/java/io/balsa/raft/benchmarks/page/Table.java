package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The Markdown tables of scenarios, and the formats that all tables share. */
final class Table {

    private Table() {}

    /** A scenario with a column for each subject. The range of the rounds follows the main figure. */
    static String ofSubjects(Run run) {
        List<String> figures = run.scenario().orElseThrow().figures();
        StringBuilder table = new StringBuilder(header(
                List.of("Setting", "Figure"),
                run.subjects().stream().map(Table::code).toList()));
        for (String setting : run.settings()) {
            for (String figure : figures) {
                boolean main = figure.equals(figures.get(0));
                List<String> cells = cells(run, setting, row -> withRatio(run, row, figure));
                if (!cells.stream().allMatch(String::isEmpty)) {
                    table.append(line(List.of(main ? setting : "", figure), cells));
                }
                if (main) {
                    table.append(line(List.of("", "range of rounds"), cells(run, setting, Table::rounds)));
                }
            }
        }
        return table + "\n";
    }

    private static List<String> cells(Run run, String setting, Function<Run.Row, String> cell) {
        return run.subjects().stream()
                .map(subject -> run.row(subject, setting).map(cell).orElse(""))
                .toList();
    }

    private static String withRatio(Run run, Run.Row row, String figure) {
        String ratio = row.subject().equals(run.baseline()) || figure.equals(Run.RESENT)
                ? ""
                : ratio(run.ratio(row, run.baseline(), figure));
        return significant(row.value(figure)) + (ratio.isEmpty() ? "" : " (" + ratio + ")");
    }

    /** A line for each setting of a scenario with one subject. */
    static String scenarioLines(Run run) {
        Scenario scenario = run.scenario().orElseThrow();
        return run.rows().stream()
                .map(row -> line(List.of(run.title(), row.parameters(), figures(scenario, row)), List.of(rounds(row))))
                .collect(Collectors.joining());
    }

    private static String figures(Scenario scenario, Run.Row row) {
        return scenario.figures().stream()
                .map(name -> name + ": " + significant(row.value(name)))
                .collect(Collectors.joining("; "));
    }

    /** The labels' columns are aligned left, and the figures' right. */
    static String header(List<String> labels, List<String> figures) {
        return line(labels, figures) + "|" + "---|".repeat(labels.size()) + "--:|".repeat(figures.size()) + "\n";
    }

    static String line(List<String> labels, List<String> figures) {
        return "| " + String.join(" | ", labels) + " | " + String.join(" | ", figures) + " |\n";
    }

    static String code(String subject) {
        return "`" + subject + "`";
    }

    static String rounds(Run.Row row) {
        if (!row.fields().has(Run.SLOWEST)) {
            return "";
        }
        double slowest = row.value(Run.SLOWEST);
        double fastest = row.value(Run.FASTEST);
        String range = row.value(Run.CALIBRATED) == 1
                ? "one round"
                : significant(Math.min(slowest, fastest)) + "–" + significant(Math.max(slowest, fastest));
        return range + count(row, Rounds.DISTURBED) + count(row, Rounds.FAILED_TRIES);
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
