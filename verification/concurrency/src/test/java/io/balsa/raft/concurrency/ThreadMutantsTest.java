package io.balsa.raft.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Shows that the checks of this module can fail. Each paragraph of {@code mutants.txt} changes one production class, and names a
 * test and the failure that it must report. The test runs in a JVM of its own, with the changed class first on the class path.
 */
class ThreadMutantsTest {
    private static final String PACKAGE = "io.balsa.raft.";
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Lincheck says "has hung" both of a deadlock that it has found and of a run that timed out. Only the latter has this ending. */
    private static final String TIMED_OUT = "has hung, see the thread dump";

    @Test
    @Tag("long")
    void everyMutantApplies() throws IOException {
        assertThat(mutants())
                .isNotEmpty()
                .allSatisfy(mutant -> assertThat(patchedSource(mutant)).isNotEmpty());
    }

    @Tag("soak")
    @TestFactory
    Stream<DynamicTest> theNamedTestReportsItsMutant(@TempDir Path directory) throws IOException {
        return mutants()
                .filter(mutant -> mutant.get("bug").contains(System.getProperty("mutants.only", "")))
                .map(mutant -> DynamicTest.dynamicTest(mutant.get("bug"), () -> {
                    Path classes = Files.createTempDirectory(directory, "mutant");
                    compile(mutant, classes);

                    assertThat(failureOf(mutant.get("test"), classes))
                            .as(mutant.get("bug"))
                            .contains(mutant.get("reports"))
                            .doesNotContain(TIMED_OUT);
                }));
    }

    private static Stream<Map<String, String>> mutants() throws IOException {
        return Stream.of(Files.readString(Path.of("src/test/resources/mutants.txt"))
                        .split("\r?\n\r?\n"))
                .map(paragraph -> paragraph
                        .lines()
                        .map(line -> line.split(": ", 2))
                        .collect(Collectors.toMap(field -> field[0], field -> field[1])));
    }

    private static Path sourceFile(Map<String, String> mutant) {
        String name = mutant.get("class");
        String module = name.startsWith("transport.http") ? "raft-transport-http" : "raft-core";
        return Path.of("../..", module, "src/main/java", (PACKAGE + name).replace('.', '/') + ".java");
    }

    private static String patchedSource(Map<String, String> mutant) throws IOException {
        String anySpacing = Pattern.quote(mutant.get("replace")).replace(" ", "\\E\\s+\\Q");
        String[] around = Files.readString(sourceFile(mutant)).split(anySpacing, -1);
        assertThat(around.length - 1).as("matches of %s", mutant).isOne();
        return String.join(mutant.get("with"), around);
    }

    private static void compile(Map<String, String> mutant, Path classes) throws IOException {
        Path source = Files.writeString(classes.resolve(sourceFile(mutant).getFileName()), patchedSource(mutant));
        String[] arguments = {
            "-g", "-proc:none", "-encoding", "UTF-8", "-cp", CLASS_PATH, "-d", classes.toString(), source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("javac's exit code")
                .isZero();
    }

    private static String failureOf(String test, Path classes) throws IOException {
        Launcher launcher = Launcher.java(
                        "-ea", "-Dlincheck.logLevel=ERROR", "-Dthreads.rounds=50", "-Dthreads.linger=5")
                .with("-Dthreads.interleavings=" + Integer.getInteger("threads.interleavings", 1000))
                .with(
                        "-cp",
                        classes + File.pathSeparator + CLASS_PATH,
                        ThreadMutantsTest.class.getName(),
                        PACKAGE + test);
        try (ChildProcess process = launcher.start(classes)) {
            return process.result(Duration.ofMinutes(20)).both();
        }
    }

    /** Runs one test, and prints its failure. */
    public static void main(String[] arguments) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectMethod(arguments[0]))
                                .build(),
                        listener);
        listener.getSummary()
                .getFailures()
                .forEach(failure -> System.out.println(failure.getException().getMessage()));
        System.exit(0);
    }
}
