package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/** The Markdown table of all runs, followed by the conditions of each. */
final class Table {

    private Table() {}

    static String of(List<Run> runs) {
        StringBuilder table = new StringBuilder("""
                | Run | Load | Subject | Commits/s | Rounds | Of baseline | p50 (ms) | p99 (ms) | CPU per commit (µs) | Bytes allocated |
                |---|---|---|--:|--:|--:|--:|--:|--:|--:|
                """);
        StringBuilder conditions = new StringBuilder();
        for (int number = 1; number <= runs.size(); number++) {
            Run run = runs.get(number - 1);
            String load = "";
            for (Run.Row row : run.rows()) {
                table.append(row.load().equals(load) ? "| | | " : "| " + number + " | " + row.load() + " | ");
                table.append(cells(run, row)).append(" |\n");
                load = row.load();
            }
            boolean asFirst = number > 1 && run.machine().equals(runs.get(0).machine());
            conditions.append(number + ". " + (asFirst ? "As run 1" : run.machine()) + "; " + run.work() + ".\n");
        }
        return table + "\n" + conditions;
    }

    private static String cells(Run run, Run.Row row) {
        return String.join(
                " | ",
                "`" + row.subject() + "`",
                significant(row.value(Run.RATE)),
                rounds(row),
                Double.isFinite(run.ratio(row)) ? String.format(Locale.ROOT, "%.2f", run.ratio(row)) : "",
                significant(row.value(Run.P50) / 1000),
                significant(row.value(Run.P99) / 1000),
                significant(row.value(Run.CPU)),
                significant(row.value(Run.ALLOCATED)));
    }

    private static String rounds(Run.Row row) {
        if (!row.fields().has(Run.SLOWEST)) {
            return "";
        }
        return significant(row.value(Run.SLOWEST)) + "–" + significant(row.value(Run.FASTEST))
                + count(row, Rounds.DISTURBED) + count(row, Rounds.FAILED_TRIES);
    }

    private static String count(Run.Row row, String name) {
        return row.fields().has(name) ? "; " + name + ": " + Run.whole(row.value(name)) : "";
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
