package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Printer;
import io.balsa.raft.cli.common.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa events}: summarizes event logs. */
@Command(
        name = "events",
        description = {
            "Summarizes JSON event logs: counts by type, a merged timeline of"
                    + " elections, leaders and problems, and the slowest operations.",
            "It skips and counts lines that are not events. If a file is missing or corrupt, it"
                    + " summarizes the rest and exits with 1."
        })
public final class EventsCommand extends Subcommand {

    private static final Set<String> OF_ALL = Set.of("timestamp", "level", "event_type", "node_id", "source", "config");

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Event logs, optionally compressed.")
    private List<Path> files = List.of();

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        boolean complete = true;
        EventLogAnalysis analysis = new EventLogAnalysis();
        for (Path file : files) {
            try {
                analysis.read(file);
            } catch (IOException e) {
                warn(file + " cannot be read: " + e + ". Its events may be missing or wrong in the summary.");
                complete = false;
            }
        }
        Printer out = out();
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("counts", analysis.counts());
            all.put(
                    "timeline",
                    analysis.timeline().stream()
                            .map(EventLogAnalysis.Entry::event)
                            .toList());
            all.put(
                    "slowest",
                    analysis.slowest().stream()
                            .map(EventLogAnalysis.Entry::event)
                            .toList());
            all.put("skippedLines", analysis.skipped());
            all.put("leftOff", analysis.leftOff());
            out.printJson(all);
        } else {
            print(out, analysis);
        }
        out.flush();
        return complete ? ExitCode.OK : ExitCode.FAILED;
    }

    private static void print(Printer out, EventLogAnalysis analysis) {
        out.println("event statistics");
        analysis.counts().forEach((type, count) -> out.println(String.format(Locale.ROOT, "  %-22s %9d", type, count)));
        out.println(
                analysis.leftOff() == 0
                        ? "timeline"
                        : "timeline, without the " + analysis.leftOff() + " oldest events");
        analysis.timeline().forEach(entry -> out.println("  " + line(entry)));
        out.println("slowest");
        analysis.slowest().forEach(entry -> out.println("  " + line(entry)));
        if (analysis.skipped() > 0) {
            out.println(analysis.skipped() + " lines were skipped: not events");
        }
    }

    private static String line(EventLogAnalysis.Entry entry) {
        List<String> words = new ArrayList<>(List.of(entry.time().toString(), "node=" + entry.node(), entry.type()));
        words.add(entry.event().properties().stream()
                .filter(field -> !OF_ALL.contains(field.getKey()))
                .map(field -> field.getKey() + "="
                        + field.getValue().asString(field.getValue().toString()))
                .collect(Collectors.joining(" ")));
        return String.join(" ", words).strip();
    }
}
