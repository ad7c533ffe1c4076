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
            The [order service](README.md#typed-service) keeps JSON rows of about 150 bytes in a table. Raw commands have the same size, but bypass
            the codec and the table.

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

    /** The README's figure, which names the size of the smallest table. */
    static Optional<String> headline(Run run) {
        return typedWrites(run).stream()
                .findFirst()
                .map(own -> "**" + Table.rate(own) + " JSON writes a second** in the tutorial's service, with "
                        + rows(own) + ", in plaintext.");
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
