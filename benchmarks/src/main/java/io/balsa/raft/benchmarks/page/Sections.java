package io.balsa.raft.benchmarks.page;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The generated Markdown of the page. A section without results is absent. */
final class Sections {

    private final List<Run> runs;

    private Sections(List<Run> runs) {
        this.runs = runs;
    }

    static String of(List<Run> runs) {
        return new Sections(runs).text();
    }

    private String text() {
        return "Subjects whose names end in `-tls` ran with mutual TLS, and all others in plaintext. The load `async, 64` keeps 64"
                + " commands outstanding.\n\n"
                + each(Run::isCluster, this::commits)
                + each(Run::hasOwnSection, Sections::ownSection)
                + each(run -> run.scenario().isEmpty() && !run.isCluster(), this::commits)
                + scenarios() + coordination() + conditions();
    }

    private String each(Predicate<Run> selected, Function<Run, String> text) {
        return runs.stream()
                .filter(run -> !run.rows().isEmpty() && selected.test(run))
                .map(text)
                .collect(Collectors.joining());
    }

    private String commits(Run run) {
        String chart = run.equals(runs.get(0)) ? image(Chart.LATENCY_TITLE, Chart.LATENCY_FILE) : "";
        return heading(run.title()) + chart + CommitTables.of(run);
    }

    private static String ownSection(Run run) {
        String chart =
                Chart.of(run).map(plot -> image(plot.title(), plot.file())).orElse("");
        return heading(run.title()) + chart + Table.ofSubjects(run);
    }

    private String scenarios() {
        String lines = each(
                run -> run.scenario().isPresent() && !run.isCoordination() && !run.hasOwnSection(),
                Table::scenarioLines);
        return lines.isEmpty()
                ? ""
                : heading("Reads, idle groups and recovery")
                        + Table.header(List.of("Scenario", "Setting", "Medians"), List.of("Range of the first")) + lines
                        + "\n";
    }

    private String coordination() {
        String tables = each(
                Run::isCoordination,
                run -> "**" + run.title() + "**"
                        + (run.baseline().isEmpty() ? "" : " (baseline " + Table.code(run.baseline()) + ")") + "\n\n"
                        + Table.ofSubjects(run));
        return tables.isEmpty()
                ? ""
                : heading("Coordination") + "The benchmarks' manual describes [the loads and ZooKeeper's settings]"
                        + "(../../benchmarks/README.md#coordination). Parentheses hold the ratio to the baseline.\n\n"
                        + tables;
    }

    private String conditions() {
        String machine = runs.get(0).machine();
        StringBuilder text =
                new StringBuilder(heading("Conditions of each run") + "Unless stated: " + machine + ".\n\n");
        for (Run run : runs) {
            text.append("- " + run.title() + ": " + (run.machine().equals(machine) ? "" : run.machine() + "; ")
                    + run.work() + ".");
            run.omitted().forEach(reason -> text.append(" Omitted: " + reason + "."));
            text.append("\n");
        }
        return text + "\n";
    }

    private static String heading(String title) {
        return "### " + title + "\n\n";
    }

    private static String image(String title, String file) {
        return "![" + title + "](" + file + ")\n\n";
    }
}
