package io.balsa.raft.benchmarks.page;

import java.util.ArrayList;
import java.util.List;

/** The page's section on coordination: a Markdown table for each scenario. */
final class CoordinationTables {

    private CoordinationTables() {}

    /** The section, and a heading for what follows it; empty if no run measured coordination. */
    static String of(List<Run> runs) {
        StringBuilder tables = new StringBuilder();
        for (int number = 1; number <= runs.size(); number++) {
            Run run = runs.get(number - 1);
            if (run.isCoordination() && !run.rows().isEmpty()) {
                tables.append(table(run, number));
            }
        }
        return tables.isEmpty()
                ? ""
                : "### Coordination\n\nThe benchmarks' manual describes [the loads and ZooKeeper's settings]"
                        + "(../benchmarks/README.md#coordination). Parentheses hold the ratio to the baseline.\n\n"
                        + tables + "### Conditions of each run\n\n";
    }

    private static String table(Run run, int number) {
        Scenario scenario = run.scenario().orElseThrow();
        List<String> figures = scenario.figures();
        StringBuilder table = new StringBuilder("**" + scenario.title() + "** (run " + number
                + (run.baseline().isEmpty() ? "" : ", baseline `" + run.baseline() + "`") + ")\n\n");
        table.append("| Setting | Subject | " + String.join(" | ", figures) + " | Range of the first |\n");
        table.append("|---|---|" + "--:|".repeat(figures.size() + 1) + "\n");
        String setting = "";
        for (Run.Row row : run.rows()) {
            List<String> cells = new ArrayList<>();
            cells.add(row.parameters().equals(setting) ? "" : row.parameters());
            cells.add("`" + row.subject() + "`");
            figures.forEach(figure -> cells.add(cell(run, row, figure)));
            cells.add(Table.rounds(row));
            table.append("| " + String.join(" | ", cells) + " |\n");
            setting = row.parameters();
        }
        return table + "\n";
    }

    private static String cell(Run run, Run.Row row, String figure) {
        String ratio = row.subject().equals(run.baseline()) ? "" : Table.ratio(run.ratio(row, run.baseline(), figure));
        return Table.significant(row.value(figure)) + (ratio.isEmpty() ? "" : " (" + ratio + ")");
    }
}
