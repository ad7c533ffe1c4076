package io.balsa.raft.benchmarks.page;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The README's figures. The peak rate is taken at the heaviest load that all its subjects ran, however the comparison ends. A figure is left
 * out unless it comes from the same machine and commit as the one with the latest build.
 */
final class Readme {

    private Readme() {}

    static String of(Results results) {
        Optional<Run> peak = results.plottedIn(Chart.PEAK);
        Optional<Run> service = results.of(Scenario.SERVICE_RATES);
        Optional<Run> failover = results.of(Scenario.FAILOVER);
        Origin origin = Stream.of(peak, service, failover)
                .flatMap(Optional::stream)
                .map(Run::origin)
                .max(Comparator.comparing(Origin::built))
                .orElseThrow();
        return "Three nodes share " + origin.processor() + ", and sync every command to disk.\n\n"
                + Stream.of(
                                peak.filter(origin::sharesCodeAndMachineWith).flatMap(Readme::peak),
                                service.filter(origin::sharesCodeAndMachineWith).flatMap(ServiceText::headline),
                                failover.filter(origin::sharesCodeAndMachineWith)
                                        .flatMap(Readme::failover))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("\n- ", "- ", "\n\n"))
                + "See [all results and the method](" + PageCommand.PAGE + ").\n\n";
    }

    private static Optional<String> peak(Run run) {
        return run.heaviest(Summary.comparedWithPeers(run), "concurrency")
                .map(own -> "**" + Table.rate(own) + " commits a second** of 256 bytes, with " + own.loadInWords()
                        + (own.usesTls() ? " and mutual TLS." : ".")
                        + run.fastestPeer(own)
                                .map(peer -> " The fastest other library, " + peer.library() + ", commits "
                                        + Table.rate(peer) + Table.overlap(own, peer) + ".")
                                .orElse(""));
    }

    private static Optional<String> failover(Run run) {
        return signalled(run, "KILL")
                .map(killed -> "**" + killed + " ms for failover** after `kill -9`"
                        + signalled(run, "STOP")
                                .map(stopped -> ", and " + stopped + " ms if the leader falls silent.")
                                .orElse("."));
    }

    private static Optional<String> signalled(Run run, String signal) {
        return run.rows().stream()
                .filter(row -> row.signal().contains(signal))
                .map(row -> Table.significant(row.value("first commit ms")))
                .findFirst();
    }
}
