package io.balsa.raft.benchmarks.page;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The performance page's summary, which repeats no figure of the {@linkplain Sections tables}. Each item is given one run, so it cannot
 * compare figures across runs.
 */
final class Summary {

    private static final String LEGEND = """
            A bar is the median of the rounds, a black line is their range, and `null` is the [baseline](#method).

            """;

    private Summary() {}

    static String of(Results results) {
        Optional<Run> peak = results.plottedIn(Chart.PEAK);
        return item("Latency across zones", results.plottedIn(Chart.ZONES).flatMap(Summary::zones))
                + item("Overload", results.plottedIn(Chart.OVERLOAD).flatMap(Summary::overload))
                + item("Peak rate", peak.flatMap(Summary::peak))
                + item("TLS", results.named(Run.TLS_COST).flatMap(Summary::tls))
                + item(
                        "The tutorial's service",
                        results.of(Scenario.SERVICE_RATES).flatMap(ServiceText::summary))
                + item("Reads", results.of(Scenario.READS).flatMap(Summary::reads))
                + item("Remote clients", results.named(Run.REMOTE).flatMap(Summary::remote))
                + item("Many groups", results.named(Run.GROUPS).flatMap(Summary::groups))
                + item("Failover", results.of(Scenario.FAILOVER).flatMap(Summary::failover))
                + "\n"
                + Chart.PEAK.markdown("")
                + LEGEND;
    }

    private static String item(String title, Optional<String> text) {
        return text.map(sentences -> "- **" + title + ".** " + sentences + "\n").orElse("");
    }

    private static Optional<String> zones(Run run) {
        return run.heaviest("balsa", "rate")
                .flatMap(own -> run.peers(own)
                        .min(Comparator.comparingDouble(row -> row.value(Run.P50)))
                        .map(peer -> "At " + own.loadInWords() + ", Balsa's median commit takes "
                                + Run.whole(100 * own.value(Run.P50) / peer.value(Run.P50))
                                + "% of the time of the fastest other library" + Table.overlap(own, peer) + "."));
    }

    private static Optional<String> overload(Run run) {
        return run.heaviest("balsa", "rate").map(own -> {
            String limited = run.row("balsa-limited", run.setting(own))
                    .map(row -> ", and " + Table.significant(row.value(Run.USEFUL)) + " with `maxQueueDelay` set")
                    .orElse("");
            return "When " + own.loadInWords() + " reach a state machine that can apply 100, Balsa completes "
                    + Table.significant(own.value(Run.USEFUL)) + " a second in time with its defaults" + limited + ".";
        });
    }

    /** The peers' logs grow, so a node that recycles its log is not compared with them. */
    static String comparedWithPeers(Run run) {
        return run.rows().stream().anyMatch(Run.Row::usesTls) ? "balsa-growing-tls" : "balsa-growing";
    }

    private static Optional<String> peak(Run run) {
        return ratios("The ratio to the fastest other library", run.rowsOf(comparedWithPeers(run)), run::fastestPeer);
    }

    private static Optional<String> tls(Run run) {
        return ratios(
                "The ratio of Balsa's rate with mutual TLS to its rate in plaintext",
                run.rowsOf("balsa-tls"),
                own -> run.row("balsa", run.setting(own)));
    }

    private static Optional<String> reads(Run run) {
        return run.rows().stream()
                .map(Run.Row::policy)
                .distinct()
                .map(policy -> ratios(
                        "For " + policy + " reads, the ratio to SOFAJRaft",
                        run.rowsOf("balsa").filter(row -> row.policy().equals(policy)),
                        run::fastestPeer))
                .flatMap(Optional::stream)
                .reduce((first, next) -> first + " " + next);
    }

    /** A sentence with the ratio of each row's rate to its counterpart's; empty if no row has one. */
    private static Optional<String> ratios(
            String what, Stream<Run.Row> rows, Function<Run.Row, Optional<Run.Row>> counterpart) {
        List<String> ratios = rows.flatMap(own -> counterpart.apply(own).map(other -> rateRatio(own, other)).stream())
                .toList();
        return ratios.isEmpty() ? Optional.empty() : Optional.of(what + " is " + Table.list(ratios) + ".");
    }

    private static Optional<String> remote(Run run) {
        return run.heaviest("remote", "concurrency")
                .map(own -> "A `RaftClient` reaches " + share(run, own) + " of the rate in the leader's process.");
    }

    private static Optional<String> groups(Run run) {
        List<String> leads = run.rowsOf("groups")
                .flatMap(own -> run.fastestPeer(own).map(peer -> rateRatio(own, peer)).stream())
                .toList();
        return run.only(row -> !row.hasIdleGroups())
                .heaviest("groups", "groups")
                .map(own -> "Together, " + Run.whole(own.value("groups")) + " active groups reach "
                        + share(run, own) + " of the rate of one group."
                        + (leads.isEmpty() ? "" : " The ratio to SOFAJRaft is " + Table.list(leads) + "."));
    }

    private static Optional<String> failover(Run run) {
        List<String> times = run.rows().stream()
                .map(row -> Table.withRange(row, "first commit ms") + " ms after " + row.signal())
                .toList();
        return times.isEmpty() ? Optional.empty() : Optional.of("Commits resume " + Table.list(times) + ".");
    }

    private static String share(Run run, Run.Row row) {
        return Run.whole(100 * run.ratio(row, run.baseline(), Run.RATE)) + "%";
    }

    private static String rateRatio(Run.Row own, Run.Row other) {
        return Table.ratio(own.value(own.rateName()) / other.value(own.rateName())) + " at " + own.loadInWords()
                + Table.overlap(own, other);
    }
}
