package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the golden scripts. Each file holds commands, with their expected output below {@code ----}. After an intended
 * change, {@code -Dgolden.rewrite=true} regenerates the output; review the diff.
 */
@DisplayName("GoldenTest: A golden script")
class GoldenTest {

    private static final Path FOLDER = Path.of("src", "test", "resources", "golden");
    private static final String DIVIDER = "----";

    static Stream<String> scripts() throws IOException {
        try (Stream<Path> files = Files.walk(FOLDER)) {
            return files
                    .filter(file -> file.toString().endsWith(".txt"))
                    .map(file -> FOLDER.relativize(file).toString().replace('\\', '/'))
                    .sorted()
                    .toList()
                    .stream();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    @DisplayName("produces its recorded output")
    void producesItsRecordedOutput(String name) throws IOException {
        Path file = FOLDER.resolve(name);
        List<String> expected = Files.readAllLines(file);

        List<String> actual = runScript(expected);

        if (Boolean.getBoolean("golden.rewrite")) {
            Files.write(file, actual);
        } else {
            assertThat(actual).isEqualTo(expected);
        }
    }

    /** Runs a script and returns it with the actual output. Blank lines separate its blocks. */
    private static List<String> runScript(List<String> expected) {
        ScriptedCluster cluster = new ScriptedCluster();
        List<String> actual = new ArrayList<>();
        List<String> output = new ArrayList<>();
        boolean inOutput = false;
        for (String line : expected) {
            if (line.isBlank()) {
                flushOutput(actual, output);
                inOutput = false;
                actual.add(line);
            } else if (line.equals(DIVIDER)) {
                inOutput = true;
            } else if (!inOutput) {
                actual.add(line);
                if (!line.startsWith("#")) {
                    output.addAll(cluster.run(line));
                }
            }
        }
        flushOutput(actual, output);
        return actual;
    }

    private static void flushOutput(List<String> actual, List<String> output) {
        if (!output.isEmpty()) {
            actual.add(DIVIDER);
            actual.addAll(output);
            output.clear();
        }
    }
}
