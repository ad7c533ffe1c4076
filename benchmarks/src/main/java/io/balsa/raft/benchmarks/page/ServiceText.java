package io.balsa.raft.benchmarks.page;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The text about the {@code service} benchmark. It shows the subject with a table, which the tutorial teaches. */
final class ServiceText {

    private static final String SUBJECT = "table";
    private static final String INTRODUCTION = """
            The [`service` benchmark](../../benchmarks/README.md#typed-service) runs an order service with JSON commands and a
            [table](../guides/tables.md), in plaintext. A row is about 150 bytes of JSON. The raw commands have the size of the typed ones and run in the
            same processes, but bypass the codec and the table.

            """;

    private ServiceText() {}

    static String rates(Run run) {
        Run shown = run.only(row -> row.subject().equals(SUBJECT));
        return INTRODUCTION
                + Table.of(
                        "Requests/s (range of rounds)",
                        shown,
                        ServiceText::requests,
                        row -> rows(row) + ", " + row.loadInWords(),
                        row -> Table.withRange(row, row.rateName()));
    }

    private static String requests(Run.Row row) {
        return switch (row.kind()) {
            case "bytes" -> "raw bytes at the leader";
            case "typed" -> "typed writes at the leader";
            case "typed-all" -> "typed writes on all nodes, in sessions";
            case "reads" -> "typed linearizable reads at the leader";
            default -> Table.code(row.kind());
        };
    }

    static String snapshots(Run run) {
        return paragraphs(
                run,
                row -> "With " + rows(row) + " and " + Run.whole(row.value("rate"))
                        + " requests a second, each node took a snapshot, with "
                        + Run.whole(row.value("failed requests")) + " failed requests and "
                        + Run.whole(row.value("elections")) + " elections. The slowest capture took "
                        + Table.significant(row.value("slowest capture ms")) + " ms, and the slowest request "
                        + Table.millis(row, "max us") + " ms.");
    }

    static String restore(Run run) {
        return paragraphs(
                run,
                row -> "In a heap of " + Run.whole(row.value("heap MB")) + " MB, a follower "
                        + (row.value("rows restored") < row.value("rows")
                                ? "failed to restore " + rows(row) + "."
                                : "restored " + rows(row) + " in " + Table.significant(row.value("restore ms") / 1000)
                                        + " s, and " + Run.whole(row.value("live heap MiB")) + " MiB stayed in use."));
    }

    private static String paragraphs(Run run, Function<Run.Row, String> text) {
        return run.rowsOf(SUBJECT).map(row -> text.apply(row) + "\n\n").collect(Collectors.joining());
    }

    static Optional<String> summary(Run run) {
        List<String> shares = typedWrites(run).stream()
                .flatMap(typed -> rawBytes(run, typed).stream()
                        .map(raw ->
                                Run.whole(100 * typed.value(Run.RATE) / raw.value(Run.RATE)) + "% with " + rows(typed)))
                .toList();
        return shares.isEmpty()
                ? Optional.empty()
                : Optional.of("Of the rate of raw bytes, typed JSON writes reach " + Table.list(shares) + ".");
    }

    /** The README's figure, at every size of the table. */
    static Optional<String> headline(Run run) {
        List<Run.Row> sizes = typedWrites(run);
        return sizes.stream()
                .findFirst()
                .map(smallest -> "**" + Table.rate(smallest)
                        + " writes a second in the tutorial's service**, with JSON commands, "
                        + rows(smallest) + " and " + smallest.loadInWords() + ", in plaintext."
                        + rawBytes(run, smallest)
                                .map(raw -> " Raw bytes reach " + Table.rate(raw) + " in the same processes.")
                                .orElse("")
                        + sizes.stream()
                                .skip(1)
                                .map(larger ->
                                        " With " + rows(larger) + ", the service commits " + Table.rate(larger) + ".")
                                .collect(Collectors.joining()));
    }

    private static List<Run.Row> typedWrites(Run run) {
        return run.rowsOf(SUBJECT)
                .filter(row -> row.kind().equals("typed"))
                .sorted(Comparator.comparingDouble(row -> row.value("rows")))
                .toList();
    }

    private static Optional<Run.Row> rawBytes(Run run, Run.Row typed) {
        return run.rowsOf(SUBJECT)
                .filter(row -> row.kind().equals("bytes") && rows(row).equals(rows(typed)))
                .findFirst();
    }

    private static String rows(Run.Row row) {
        return Run.whole(row.value("rows")) + " rows";
    }
}
