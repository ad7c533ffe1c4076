package io.balsa.raft.benchmarks.page;

import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The README's figures. Each is taken at the heaviest load that all its subjects ran, however the comparison ends. */
final class Readme {

    /** The page's directory, from the README's. */
    static final String DOCS = "docs/reference";

    /** SOFAJRaft is not measured with more groups. */
    private static final int MAX_COMPARED_GROUPS = 100;

    private Readme() {}

    static String of(Results results) {
        Optional<Run> peak = results.plottedIn(Chart.PEAK);
        Optional<Run> zones = results.plottedIn(Chart.ZONES);
        Optional<Run> groups = results.named(Run.GROUPS);
        Optional<Run> failover = results.of(Scenario.FAILOVER);
        String processor = peak.orElseThrow().origin().processor();
        return "Three nodes share " + processor
                + ", and sync every command to disk. A command is 256 raw bytes unless stated.\n\n"
                + Stream.of(
                                peak.flatMap(Readme::peak),
                                figure(results.of(Scenario.SERVICE_RATES), ServiceText::headline, processor),
                                figure(zones, Readme::zones, processor),
                                figure(groups, Readme::groups, processor),
                                figure(failover, Readme::failover, processor))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("\n- ", "- ", "\n\n"))
                + Chart.PEAK.markdown(DOCS + "/")
                + "Bars are medians, black lines are the range of the rounds, and `null` is replication without Raft.\n"
                + "See [all results and the method](" + DOCS + "/performance.md).\n\n";
    }

    /** A figure from another processor than the one in the first sentence names its own. */
    private static Optional<String> figure(
            Optional<Run> source, Function<Run, Optional<String>> text, String usualProcessor) {
        String remark = source.map(run -> run.origin().processor())
                .filter(processor -> !processor.equals(usualProcessor))
                .map(processor -> " This run used " + processor + ".")
                .orElse("");
        return source.flatMap(text).map(sentences -> sentences + remark);
    }

    private static Optional<String> peak(Run run) {
        return run.heaviest(Summary.comparedWithPeers(run), "concurrency")
                .map(own -> "**" + Table.rate(own) + " commits a second** in one group, with " + own.loadInWords()
                        + (own.usesTls() ? ", mutual TLS" : "") + " and a growing log."
                        + run.fastestPeer(own)
                                .map(peer -> " The fastest other library, " + peer.library() + ", commits "
                                        + Table.rate(peer) + Table.overlap(own, peer) + ".")
                                .orElse(""));
    }

    private static Optional<String> zones(Run run) {
        return run.heaviest("balsa", "rate")
                .map(own ->
                        "**" + Table.millis(own, Run.P50) + " ms for the median commit** across emulated zones, and "
                                + Table.millis(own, Run.P99) + " ms at p99, with " + own.loadInWords()
                                + " in plaintext, a round trip of 2 ms and 1 ms more for each sync."
                                + run.peers(own)
                                        .min(Comparator.comparingDouble(peer -> peer.value(Run.P50)))
                                        .map(peer -> " The best median of another library, " + peer.library() + ", is "
                                                + Table.millis(peer, Run.P50) + " ms" + Table.overlap(own, peer) + ".")
                                        .orElse(""));
    }

    private static Optional<String> groups(Run run) {
        Run allBusy = run.only(row -> !row.hasIdleGroups());
        Optional<Run.Row> most = allBusy.heaviest("groups", "groups");
        return allBusy.only(row -> row.value("groups") <= MAX_COMPARED_GROUPS)
                .heaviest("groups", "groups")
                .or(() -> most)
                .map(own -> "**" + Table.rate(own) + " commits a second** with " + own.loadInWords()
                        + " in all, in plaintext with default settings."
                        + allBusy.fastestPeer(own)
                                .map(peer -> " " + peer.library() + ", whose logs grow, commits " + Table.rate(peer)
                                        + Table.overlap(own, peer) + ".")
                                .orElse("")
                        + most.filter(row -> !row.equals(own))
                                .map(row -> " With " + row.loadInWords() + ", Balsa commits " + Table.rate(row) + ".")
                                .orElse(""));
    }

    private static Optional<String> failover(Run run) {
        return signalled(run, "KILL")
                .map(killed -> "**" + killed + " ms for the median failover**, from `kill -9` of a loaded leader to the"
                        + " next commit, in plaintext."
                        + signalled(run, "STOP")
                                .map(stopped -> " If the leader only falls silent, it takes " + stopped + " ms.")
                                .orElse(""));
    }

    private static Optional<String> signalled(Run run, String signal) {
        return run.rows().stream()
                .filter(row -> row.signal().contains(signal))
                .map(row -> Table.significant(row.value("first commit ms")))
                .findFirst();
    }
}
