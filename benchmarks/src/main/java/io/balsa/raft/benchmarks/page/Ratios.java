package io.balsa.raft.benchmarks.page;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The Markdown table of Balsa's ratios to the other libraries and to null replication, each taken within one run. */
final class Ratios {

    // Subjects as the stored results name them.
    static final String NULL = "null";
    static final String GROWING = "balsa-growing";
    static final List<String> PEERS = List.of("jgroups-raft", "sofa-jraft", "ratis");

    private Ratios() {}

    static String of(List<Run> runs) {
        List<String> columns = Stream.concat(PEERS.stream(), Stream.of(NULL))
                .filter(subject -> runs.stream()
                        .flatMap(run -> run.rows().stream())
                        .anyMatch(row -> row.subject().equals(subject)))
                .toList();
        StringBuilder table = new StringBuilder("| Run | Load | Subject |");
        columns.forEach(subject -> table.append(" Rate / `" + subject + "` |"));
        table.append(" p50 / `null` |\n|---|---|---|" + "--:|".repeat(columns.size() + 1) + "\n");
        for (int number = 1; number <= runs.size(); number++) {
            Run run = runs.get(number - 1);
            if (run.scenario().isPresent()) {
                continue;
            }
            for (Run.Row row : run.rows()) {
                List<String> cells = cells(run, row, columns);
                if (!columns.contains(row.subject()) && !String.join("", cells).isEmpty()) {
                    table.append("| " + number + " | " + row.load() + " | `" + row.subject() + "` | "
                            + String.join(" | ", cells) + " |\n");
                }
            }
        }
        return table.toString();
    }

    private static List<String> cells(Run run, Run.Row row, List<String> columns) {
        // The peers' logs grow, so a subject that recycles its log is not compared with them.
        boolean likePeers = List.of(GROWING, "groups").contains(row.subject());
        List<String> cells = new ArrayList<>();
        for (String other : columns) {
            boolean comparable = !row.isOpenLoop() && (likePeers || other.equals(NULL));
            cells.add(comparable ? Table.ratio(run.ratio(row, other, Run.RATE)) : "");
        }
        cells.add(Table.ratio(run.ratio(row, NULL, Run.P50)));
        return cells;
    }
}
