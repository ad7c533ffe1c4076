package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The Markdown tables of all runs, and the conditions of each. */
final class Table {

    private Table() {}

    static String ofCommits(List<Run> runs) {
        StringBuilder table = new StringBuilder("""
                | Run | Load | Subject | Commits/s | Rounds | Of baseline | p50 (ms) | p99 (ms) | CPU per commit (µs) | Bytes allocated, leader | All processes | JIT, percent of CPU |
                |---|---|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|
                """);
        for (int number = 1; number <= runs.size(); number++) {
            Run run = runs.get(number - 1);
            if (run.scenario().isPresent()) {
                continue;
            }
            String load = "";
            for (Run.Row row : run.rows()) {
                table.append(row.load().equals(load) ? "| | | " : "| " + number + " | " + row.load() + " | ");
                table.append(cells(run, row)).append(" |\n");
                load = row.load();
            }
        }
        return table.toString();
    }

    /** The table and a blank line; empty if no run is a scenario. */
    static String ofScenarios(List<Run> runs) {
        StringBuilder rows = new StringBuilder();
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            String number = String.valueOf(i + 1);
            run.scenario()
                    .filter(scenario -> !scenario.isCoordination())
                    .ifPresent(scenario -> run.rows()
                            .forEach(row -> rows.append("| "
                                    + String.join(
                                            " | ",
                                            number,
                                            scenario.title(),
                                            row.parameters(),
                                            figures(scenario, row),
                                            rounds(row))
                                    + " |\n")));
        }
        return rows.isEmpty()
                ? ""
                : "| Run | Scenario | Setting | Medians | Range of the first |\n|---|---|---|---|--:|\n" + rows + "\n";
    }

    private static String figures(Scenario scenario, Run.Row row) {
        return scenario.figures().stream()
                .map(name -> name + ": " + significant(row.value(name)))
                .collect(Collectors.joining("; "));
    }

    static String conditions(List<Run> runs) {
        StringBuilder conditions = new StringBuilder();
        for (int number = 1; number <= runs.size(); number++) {
            Run run = runs.get(number - 1);
            boolean asFirst = number > 1 && run.machine().equals(runs.get(0).machine());
            conditions.append(number + ". " + (asFirst ? "As run 1" : run.machine()) + "; " + run.work() + ".");
            run.omitted().forEach(reason -> conditions.append(" Omitted: " + reason + "."));
            conditions.append("\n");
        }
        return conditions.toString();
    }

    private static String cells(Run run, Run.Row row) {
        return String.join(
                " | ",
                "`" + row.subject() + "`",
                significant(row.value(Run.RATE)),
                rounds(row),
                ratio(run.ratio(row, run.baseline(), Run.RATE)),
                significant(row.value(Run.P50) / 1000),
                significant(row.value(Run.P99) / 1000),
                significant(row.value(Run.CPU)),
                significant(row.value(Run.ALLOCATED)),
                significant(row.value(Run.ALLOCATED_BY_ALL)),
                significant(Math.rint(row.value(Rounds.JIT_PERCENT))));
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
