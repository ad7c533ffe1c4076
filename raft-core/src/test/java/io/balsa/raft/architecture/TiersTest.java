package io.balsa.raft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that some script runs every test. {@code .ci/run} runs all that Maven finds, except those tagged {@code soak}. Of those, the part
 * {@code exhaustive} of {@code scripts/soak} runs all but a list of classes, which other parts must name.
 */
@Tag("long")
class TiersTest {

    private static final Pattern TEST = Pattern.compile("\n +@(\\w*Test|TestFactory|TestTemplate)\\b");
    private static final String SOAK = SourceFile.read(SourceFile.reactorRoot().resolve("scripts/soak"));
    private static final List<TestClass> CLASSES = new ArrayList<>();

    private record TestClass(String module, String name, boolean hasSoakTests) {}

    @BeforeAll
    static void findTests() throws IOException {
        for (String module : SourceFile.modules()) {
            Path sources = SourceFile.reactorRoot().resolve(module).resolve("src/test/java");
            try (Stream<Path> files = Files.isDirectory(sources) ? Files.walk(sources) : Stream.empty()) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String name = file.getFileName().toString().replace(".java", "");
                    String text = SourceFile.read(file);
                    boolean hasSoakTests = text.contains("@Tag(\"soak\")");
                    if ((hasSoakTests || TEST.matcher(text).find()) && !text.contains("abstract class " + name)) {
                        CLASSES.add(new TestClass(module, name, hasSoakTests));
                    }
                }
            }
        }
    }

    @Test
    void mavenFindsEveryTestClass() {
        assertThat(CLASSES)
                .isNotEmpty()
                .filteredOn(test -> !test.name.endsWith("Test"))
                .allMatch(test -> SourceFile.pomOf(test.module)
                        .contains(
                                test.name.endsWith("IT")
                                        ? "maven-failsafe-plugin"
                                        : "/" + test.name + ".java</include>"));
    }

    @Test
    void noTestWithRealNodesRunsAtIdlePriority() throws IOException {
        String listed = SourceFile.pomOf("raft-testkit").split("</?real.time.tests>", -1)[1];
        PathMatcher realTime = FileSystems.getDefault().getPathMatcher("glob:{" + listed + "}");
        Pattern realClock = Pattern.compile("import .*\\b(RaftCluster|Awaitility)\\b");

        Path root = SourceFile.reactorRoot();
        try (Stream<Path> testkit = Files.walk(root.resolve("raft-testkit/src/test/java"));
                Stream<Path> simulations = Files.walk(root.resolve("verification/simulations/src/test/java"))) {
            assertThat(Stream.concat(testkit, simulations)
                            .filter(file -> file.toString().endsWith("Test.java"))
                            .filter(file ->
                                    realClock.matcher(SourceFile.read(file)).find()))
                    .isNotEmpty()
                    .allMatch(realTime::matches, "listed in real.time.tests");
        }
    }

    @Test
    void aPartOfTheSoakRunsEverySoakTest() {
        assertThat(neverRunBy(SOAK)).isEmpty();
    }

    @Test
    void aClassThatNoPartNamesIsReported() {
        assertThat(neverRunBy(SOAK.replace("unit_tests soak SelfManagedTest", "")))
                .contains("SelfManagedTest");
    }

    @Test
    void aClassOutsideTheModulesOfItsPartIsReported() {
        assertThat(neverRunBy(SOAK.replace("-pl verification/fuzzing", "-pl raft-core")))
                .contains("FuzzSearchTest");
    }

    private static List<String> neverRunBy(String soak) {
        String script = soak.replace("$enumerations", String.join(",", words("\nenumerations\\+?=(\\S+)", soak)));
        List<String> leftOut = words("(?:units|processes)\\+?=(\\S+)", part("exhaustive", script));
        List<String> optionalModules =
                words("<module>([^<]+)", SourceFile.pomOf(".").split("<id>peers</id>", 2)[1]);
        List<String> parts = words("\n(?:computing|real_time)=\\((.*)\\)", script);
        assertThat(parts).contains("exhaustive");
        return CLASSES.stream()
                .filter(test ->
                        test.hasSoakTests && (leftOut.contains(test.name) || optionalModules.contains(test.module)))
                .filter(test -> parts.stream().noneMatch(name -> runs(part(name, script), test)))
                .map(TestClass::name)
                .toList();
    }

    private static String part(String name, String script) {
        int start = script.indexOf("step_" + name + "()");
        return script.substring(start, script.indexOf("\n}", start));
    }

    private static boolean runs(String part, TestClass test) {
        if (test.name.endsWith("IT")) {
            return words("process_tests \"?([\\w,]+)", part).contains(test.name)
                    && builds("verification/drills", test.module);
        }
        return words("unit_tests soak \"?([\\w,]+)", part).contains(test.name)
                && words("-pl (\\S+) -am", part).stream().anyMatch(selected -> builds(selected, test.module));
    }

    /** Whether the module is the selected one, or among its transitive dependencies. */
    private static boolean builds(String selected, String module) {
        List<String> built = new ArrayList<>(List.of(selected));
        for (int i = 0; i < built.size(); i++) {
            List<String> artifacts = words("<artifactId>([^<]+)", SourceFile.pomOf(built.get(i)));
            for (String other : SourceFile.modules()) {
                if (artifacts.contains(Path.of(other).getFileName().toString()) && !built.contains(other)) {
                    built.add(other);
                }
            }
        }
        return built.contains(module);
    }

    /** The words in the first group of each match. */
    private static List<String> words(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .flatMap(match -> Stream.of(match.group(1).split("[, ]", -1)))
                .toList();
    }
}
