package io.balsa.raft.fuzzing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The class that Jazzer calls, in the process that a {@link Search} starts. */
public final class SearchProcess {

    private static final Map<String, Integer> SHORTEST_BY_FINDING = new HashMap<>();

    private static List<Target<?>> targets;
    private static Path directory;
    private static int maxFindings;
    private static long[] executed;
    private static long[] accepted;

    private SearchProcess() {}

    /** Whether this process is a search, whose classes are instrumented. */
    static boolean isCurrent() {
        return System.getProperty("fuzz.family") != null;
    }

    public static void fuzzerInitialize() {
        targets = Search.targetsOf(Family.valueOf(System.getProperty("fuzz.family")));
        directory = Path.of("").toAbsolutePath();
        maxFindings = Integer.getInteger("fuzz.findings");
        executed = new long[targets.size()];
        accepted = new long[targets.size()];
    }

    public static void fuzzerTestOneInput(byte[] data) throws IOException {
        if (data.length == 0) {
            return;
        }
        int selected = Recipe.target(data, targets.size());
        Target<?> target = targets.get(selected);
        byte[] input = Recipe.input(data, target);
        executed[selected]++;
        try {
            accepted[selected] += target.accepts(input) ? 1 : 0;
        } catch (Exception | Error e) {
            report(target, input, e);
        }
    }

    public static void fuzzerTearDown() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            lines.add(String.format(
                    Locale.ROOT, "%-24s %,12d inputs %,12d accepted", targets.get(i), executed[i], accepted[i]));
        }
        Files.write(directory.resolve(Search.SUMMARY), lines);
    }

    /** Keeps the shortest input for each target, error and place, so that the search can continue. */
    private static void report(Target<?> target, byte[] input, Throwable error) throws IOException {
        String place = Stream.of(error.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.balsa."))
                .map(frame -> frame.getFileName() + "-" + frame.getLineNumber())
                .findFirst()
                .orElse("unknown");
        String name = target.name() + "/" + error.getClass().getSimpleName() + "-" + place;
        if (!SHORTEST_BY_FINDING.containsKey(name)) {
            System.err.println("Finding " + name);
            error.printStackTrace();
        }
        if (input.length < SHORTEST_BY_FINDING.getOrDefault(name, Integer.MAX_VALUE)) {
            SHORTEST_BY_FINDING.put(name, input.length);
            Search.write(directory.resolve(Search.FINDINGS).resolve(name), input);
        }
        if (SHORTEST_BY_FINDING.size() >= maxFindings) {
            throw new AssertionError("the search ends after " + maxFindings + " findings", error);
        }
    }
}
