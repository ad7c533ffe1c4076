package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The generated tables and conditions in {@code RESULTS.md}. A section without results is absent. */
final class Sections {

    private static final String RATES = "Commits/s (range of rounds)";
    private static final String ZONES = """
            The emulated network has a round trip of 2 ms, and each sync takes 1 ms more.

            """;
    private static final String OVERLOAD = """
            A commit is *useful* if it is acknowledged within 3 s. The `-limited` [subjects](README.md#overload) bound their queues.

            """;
    private static final String PEAK = """
            Subjects named `-tls` use mutual TLS. The other libraries' logs grow here, so `balsa-growing` takes no snapshots either.

            """;
    private static final String READS = """
            One thread in the leader's process runs a trivial query, without writes. SOFAJRaft is [tuned for this load](README.md#peers).

            """;
    private static final String GROUPS = """
            `groups` spreads the commands over the busy groups of three hosts, and `host` sends them all to one group.
            """;
    private static final String GROUPS_PEER = """
            SOFAJRaft ran after the others, not in turns. Its logs grow, while Balsa recycles its log.
            """;

    private final Results results;

    private Sections(Results results) {
        this.results = results;
    }

    static String of(Results results) {
        return new Sections(results).text();
    }

    private String text() {
        return origin()
                + plot("Latency across zones", ZONES, Chart.ZONES, Sections::latencies)
                + plot("Useful work under overload", OVERLOAD, Chart.OVERLOAD, run -> "")
                + section("Peak rate", results.plottedIn(Chart.PEAK), run -> PEAK + rates(run) + stillCompiling(run))
                + section("The cost of TLS", results.named(Run.TLS_COST), run -> rates(run) + stillCompiling(run))
                + service()
                + section("Reads", results.of(Scenario.READS), Sections::reads)
                + section("Remote client", results.named(Run.REMOTE), Sections::rates)
                + section("Many groups", results.named(Run.GROUPS), Sections::groups)
                + largeCommands()
                + section(
                        "Large commands beside other libraries",
                        results.named(Run.LARGE_WITH_PEERS),
                        Sections::bandwidths)
                + idleGroups()
                + conditions();
    }

    private String origin() {
        return results.haveOneOrigin()
                ? "All results down to the conditions come from "
                        + results.origins().get(0).inWords() + ".\n\n"
                : "The sections come from [different runs](#conditions). **Compare figures only within one section.**\n\n";
    }

    private String plot(String title, String introduction, Chart chart, Function<Run, String> table) {
        String image = chart.markdown("../" + PageCommand.DOCS);
        return section(title, results.plottedIn(chart), run -> introduction + image + table.apply(run));
    }

    private String section(String title, Optional<Run> source, Function<Run, String> text) {
        return source.filter(run -> !run.rows().isEmpty())
                .map(run -> heading(title) + text.apply(run) + captions(Stream.of(run)))
                .orElse("");
    }

    private String section(String title, String text, Scenario... sources) {
        return text.isEmpty()
                ? ""
                : heading(title)
                        + text
                        + captions(Stream.of(sources).map(results::of).flatMap(Optional::stream));
    }

    /** Empty if the page's first sentence names the origin of all results. */
    private String captions(Stream<Run> runs) {
        return results.haveOneOrigin()
                ? ""
                : runs.map(run -> run.origin().caption()).distinct().collect(Collectors.joining());
    }

    private String service() {
        String text = results.of(Scenario.SERVICE_RATES)
                        .map(run -> ServiceText.rates(run) + stillCompiling(run))
                        .orElse("")
                + results.of(Scenario.SERVICE_SNAPSHOTS)
                        .map(ServiceText::snapshots)
                        .orElse("")
                + results.of(Scenario.SERVICE_RESTORE).map(ServiceText::restore).orElse("");
        return section(
                "The tutorial's service",
                text,
                Scenario.SERVICE_RATES,
                Scenario.SERVICE_SNAPSHOTS,
                Scenario.SERVICE_RESTORE);
    }

    private static String reads(Run run) {
        return READS
                + Table.of(
                        "Reads/s (range of rounds)",
                        run,
                        row -> row.policy() + ", " + row.loadInWords(),
                        row -> Table.code(row.subject()),
                        row -> Table.withRange(row, Run.READ_RATE))
                + stillCompiling(run);
    }

    private static String bandwidths(Run run) {
        return Table.of(
                        "MiB/s (range of rounds)",
                        run,
                        row -> Table.code(row.subject()),
                        row -> Table.significant(row.payloadBytes() / 1024.0) + " KiB, " + row.loadInWords(),
                        row -> Table.withRange(row, Run.RATE, row.payloadMib()))
                + stillCompiling(run);
    }

    private static String latencies(Run run) {
        return Table.of("p50 / p99 in ms", run, row -> Table.millis(row, Run.P50) + " / " + Table.millis(row, Run.P99));
    }

    private static String rates(Run run) {
        return Table.of(RATES, run, row -> Table.withRange(row, Run.RATE));
    }

    private static String groups(Run run) {
        boolean hasPeer = run.rows().stream().anyMatch(Run.Row::isPeer);
        return GROUPS + (hasPeer ? GROUPS_PEER : "") + "\n"
                + Table.byLoad(RATES, run, row -> Table.withRange(row, Run.RATE));
    }

    private static String stillCompiling(Run run) {
        List<String> compiling = run.only(row -> row.value(Rounds.JIT_PERCENT) > 10).subjects().stream()
                .map(Table::code)
                .toList();
        return compiling.isEmpty()
                ? ""
                : "The JVMs of " + Table.list(compiling)
                        + " had not finished warming up under some loads, so expect higher rates from a warm JVM.\n\n";
    }

    private String largeCommands() {
        String lines = lines(
                        Scenario.HUGE_COMMANDS,
                        row -> "Commands of " + mib(row) + ", " + row.loadInWords() + ", in MiB/s",
                        row -> Table.withRange(row, Run.RATE, row.payloadMib()))
                + lines(
                        Scenario.LARGEST_COMMAND,
                        Run.APPLIED,
                        row -> "One command of " + mib(row) + " until all nodes have applied it, in s");
        return section("Large commands", measurements(lines), Scenario.HUGE_COMMANDS, Scenario.LARGEST_COMMAND);
    }

    private static String mib(Run.Row row) {
        return Table.significant(row.payloadMib()) + " MiB";
    }

    private String idleGroups() {
        String lines = lines(Scenario.GROUP_CREATION, "all have leaders ms", row -> "Creating " + untilLed(row))
                + lines(Scenario.HOST_STARTUP, "all have leaders ms", row -> "Restarting " + untilLed(row))
                + lines(Scenario.IDLE_HOSTS, "heap KiB/replica", row -> "Heap per group " + idle(row) + ", in KiB");
        return section(
                "Idle groups",
                measurements(lines),
                Scenario.GROUP_CREATION,
                Scenario.HOST_STARTUP,
                Scenario.IDLE_HOSTS);
    }

    private static String measurements(String lines) {
        return lines.isEmpty() ? "" : Table.header("Measurement", List.of("Median (range of rounds)")) + lines + "\n";
    }

    private static String untilLed(Run.Row row) {
        return Run.whole(row.value("groups")) + " groups until all have leaders, in ms";
    }

    private static String idle(Run.Row row) {
        return "on a host with " + Run.whole(row.value("groups")) + " idle groups of "
                + Run.whole(row.value("commands per group")) + " commands each";
    }

    private String lines(Scenario scenario, String figure, Function<Run.Row, String> label) {
        return lines(scenario, label, row -> Table.withRange(row, figure));
    }

    private String lines(Scenario scenario, Function<Run.Row, String> label, Function<Run.Row, String> cell) {
        return results.of(scenario).stream()
                .flatMap(run -> run.rows().stream())
                .map(row -> Table.line(label.apply(row), List.of(cell.apply(row))))
                .collect(Collectors.joining());
    }

    private String conditions() {
        StringBuilder text = new StringBuilder(heading("Conditions"));
        for (Origin origin : results.origins()) {
            if (!results.haveOneOrigin()) {
                text.append("From " + origin.inWords() + ":\n\n");
            }
            List<Run> runs = results.shown().stream()
                    .filter(run -> run.origin().equals(origin))
                    .toList();
            runs.stream().map(Run::work).distinct().forEach(work -> text.append(condition(runs, work)));
            text.append("\n");
        }
        return text.toString();
    }

    private static String condition(List<Run> runs, String work) {
        List<Run> alike = runs.stream().filter(run -> run.work().equals(work)).toList();
        return alike.stream().map(Run::title).distinct().collect(Collectors.joining(" / ", "- ", ": " + work + "."))
                + alike.stream()
                        .flatMap(run -> run.omitted().stream())
                        .map(reason -> " Omitted: " + reason + ".")
                        .collect(Collectors.joining())
                + "\n";
    }

    private static String heading(String title) {
        return "## " + title + "\n\n";
    }
}
