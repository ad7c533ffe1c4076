package io.balsa.raft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Everything that the documentation refers to must exist. Commands and settings have their own tests, next to their code. */
@DisplayName("PagesTest: The pages")
@Tag("long")
final class PagesTest {

    private static final Pattern ELSEWHERE = Pattern.compile("[a-z]+:.*");
    private static final Pattern MEMBER = Pattern.compile("\\[`(\\w+)(?:\\.(\\w+))?`]\\(([^)]+\\.java)\\)");
    private static final Pattern JOINT = Pattern.compile("\"\\s{0,80}\\+\\s{0,80}\""); // of two parts of a text
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern REPORTED_INVARIANT = Pattern.compile("\"([A-Z]\\d{1,2})\"");
    private static final Pattern DEFINED_INVARIANT = Pattern.compile("(?m)^\\| ([A-Z]\\d{1,2}) \\|");
    private static final Pattern TEST = Pattern.compile("\\b[A-Z]\\w*[a-z0-9](Test|IT)\\b");

    @Test
    @DisplayName("link to files and headings that exist")
    void linksLeadSomewhere() throws IOException {
        hold((page, offences) -> page.links().stream()
                .filter(link -> !ELSEWHERE.matcher(link).matches() && !leadsSomewhere(page, link))
                .forEach(offences::add));
    }

    private static boolean leadsSomewhere(Page page, String link) {
        int hash = link.indexOf('#');
        String path = hash < 0 ? link : link.substring(0, hash);
        Path target = path.isEmpty() ? page.file() : page.file().resolveSibling(path);
        return Files.exists(target) && (hash < 0 || Page.read(target).anchors().contains(link.substring(hash + 1)));
    }

    @Test
    @DisplayName("name classes and methods that exist in the sources they link to")
    void membersExist() throws IOException {
        hold((page, offences) -> page.prose().stream()
                .flatMap(line -> MEMBER.matcher(line).results())
                .filter(member -> !isIn(page.file().resolveSibling(member.group(3)), member))
                .map(MatchResult::group)
                .forEach(offences::add));
    }

    private static boolean isIn(Path source, MatchResult member) {
        return source.endsWith(member.group(1) + ".java")
                && (member.group(2) == null || SourceFile.read(source).contains(" " + member.group(2) + "("));
    }

    @Test
    @DisplayName("on troubleshooting quote only messages that occur in the sources")
    void wordsAreSaid() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (Path source : sources("main")) {
            sources.append(SourceFile.read(source));
        }
        String said = JOINT.matcher(sources).replaceAll("");
        Path operating = SourceFile.reactorRoot().resolve("docs/operating");
        Page general = Page.read(operating.resolve("troubleshooting.md"));
        Page selfManaged = Page.read(operating.resolve("membership.md"));
        // HealthPageTest checks the tables from there on.
        Stream<String> symptoms = general.prose().stream().takeWhile(line -> !line.equals("## Problems"));
        Stream<String> diagnosis = selfManaged.prose().stream()
                .dropWhile(line -> !line.endsWith("# Diagnosis"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"));
        List<String> words = Stream.concat(symptoms, diagnosis)
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> CODE.matcher(line.split(" \\| ", 2)[0]).results())
                .flatMap(code -> Stream.of(code.group(1).split("…")))
                .toList();

        assertThat(words).hasSizeGreaterThan(30).contains("keeping the old connection to", "POLICY_PENDING");
        assertThat(words).allMatch(said::contains);
    }

    @Test
    @DisplayName("name tests that exist")
    void testsExist() throws IOException {
        Set<String> classes = Stream.concat(sources("main").stream(), sources("test").stream())
                .map(file -> file.getFileName().toString())
                .collect(Collectors.toUnmodifiableSet());
        hold((page, offences) -> page.prose().stream()
                .flatMap(line -> TEST.matcher(line).results())
                .map(MatchResult::group)
                .filter(name -> !classes.contains(name + ".java"))
                .forEach(offences::add));
    }

    @Test
    @DisplayName("define exactly the invariant codes that the simulator reports")
    void invariantsAreDefined() throws IOException {
        Path root = SourceFile.reactorRoot();
        Set<String> reported = Stream.concat(
                        sources("main").stream(),
                        sources("test").stream()
                                .filter(source -> source.getParent().endsWith("membership")))
                .filter(source -> source.startsWith(root.resolve("raft-testkit"))
                        || source.startsWith(root.resolve("verification/simulations")))
                .flatMap(source -> matches(REPORTED_INVARIANT, source))
                .collect(Collectors.toSet());

        assertThat(matches(DEFINED_INVARIANT, root.resolve("docs/internals/invariants.md")))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(reported);
    }

    private static Stream<String> matches(Pattern pattern, Path file) {
        return pattern.matcher(SourceFile.read(file)).results().map(match -> match.group(1));
    }

    /** Those of all modules, as they stand below {@code src}. */
    private static List<Path> sources(String folder) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : SourceFile.modules()) {
            Path root = SourceFile.reactorRoot().resolve(module).resolve("src").resolve(folder);
            if (Files.isDirectory(root)) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                }
            }
        }
        return sources;
    }

    private static void hold(BiConsumer<Page, List<String>> check) throws IOException {
        List<Page> pages = Page.all();
        List<String> offences = new ArrayList<>();
        for (Page page : pages) {
            List<String> found = new ArrayList<>();
            check.accept(page, found);
            found.forEach(what -> offences.add(page.file().getFileName() + ": " + what));
        }
        assertThat(pages).hasSizeGreaterThan(30);
        assertThat(offences).isEmpty();
    }
}
