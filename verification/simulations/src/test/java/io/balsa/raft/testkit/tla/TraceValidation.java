package io.balsa.raft.testkit.tla;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Asks TLC whether {@linkplain Recording recorded runs} are behaviours of the specification. */
public final class TraceValidation {

    private static final Pattern REPORT = Pattern.compile("<<\"possible steps\", (\\d+), (\\d+)>>");

    private TraceValidation() {}

    /** For each run, the seed and the step at which it is rejected, if it is. The runs are written to {@code Recorded.tla}. */
    public static List<Optional<String>> check(List<String> runs, Path directory) throws IOException {
        Map<String, Long> possibleSteps = new HashMap<>();
        for (List<String> group : runs.stream()
                .distinct()
                .collect(Collectors.groupingBy(run -> constant("voters", run)))
                .values()) {
            for (MatchResult report : runTlc(group, directory)) {
                possibleSteps.put(group.get(Integer.parseInt(report.group(1)) - 1), Long.valueOf(report.group(2)));
            }
        }
        return runs.stream()
                .map(run -> describeStep(run, possibleSteps.get(run) + 1))
                .toList();
    }

    /** The runs must have the same initial voters, which are a constant of the specification. */
    private static List<MatchResult> runTlc(List<String> runs, Path directory) throws IOException {
        Tlc tlc = new Tlc(directory);
        Files.writeString(directory.resolve("Recorded.tla"), """
                ---- MODULE Recorded ----
                EXTENDS Naturals
                Servers == 1..%s
                Voters == 1..%s
                Runs == <<
                %s
                >>
                ====
                """.formatted(
                        max("servers", runs), max("voters", runs), String.join("\n, ", runs)));
        String output = tlc.check("Trace", """
                CONSTANTS Server <- Servers  InitialVoters <- Voters  Unmarked = {}  MaxTerm = %s
                INIT Start  NEXT Steps  VIEW View  CHECK_DEADLOCK FALSE
                """.formatted(max("terms", runs)));
        List<MatchResult> reports = REPORT.matcher(output).results().toList();
        assertThat(output.contains(Tlc.NO_ERROR) && reports.size() == runs.size())
                .withFailMessage("TLC failed: %.4000s", output)
                .isTrue();
        return reports;
    }

    private static Optional<String> describeStep(String run, long number) {
        return run.lines()
                .skip(number)
                .findFirst()
                .map(step -> "seed " + constant("seed", run) + ", step " + number + ": " + step);
    }

    private static long max(String name, List<String> runs) {
        return runs.stream().mapToLong(run -> constant(name, run)).max().orElseThrow();
    }

    static long constant(String name, String run) {
        return Long.parseLong(Pattern.compile(name + " (-?\\d+)")
                .matcher(run)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }
}
