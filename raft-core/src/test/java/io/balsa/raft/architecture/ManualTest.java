package io.balsa.raft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the manual short and about today's product. Only the totals are limited, so one page may grow if another shrinks. */
@DisplayName("ManualTest: The manual")
@Tag("long")
final class ManualTest {

    private static final Path ROOT = SourceFile.reactorRoot();

    private static final List<Path> READ_IN_ORDER = paths(
            "README.md",
            "docs/index.md",
            "docs/start/tutorial.md",
            "docs/guides/state-machine.md",
            "docs/guides/tables.md",
            "docs/operating/deployment.md",
            "docs/operating/application.md");
    private static final List<Path> BESIDE_DOCS = paths(
            "README.md",
            "CHANGELOG.md",
            "CONTRIBUTING.md",
            "SECURITY.md",
            "raft-examples/README.md",
            "benchmarks/RESULTS.md");
    private static final List<Path> NOT_FOR_USERS = paths("docs/adr", "docs/internals");
    private static final List<Path> MAY_NAME_RELEASES = paths(
            "CHANGELOG.md", "docs/operating/upgrades.md", "CONTRIBUTING.md", "SECURITY.md", "benchmarks/RESULTS.md");

    /** A word as {@code wc -w} counts it, so a table's pipes count too. */
    private static final Pattern WORD = Pattern.compile("\\S+", Pattern.UNICODE_CHARACTER_CLASS);

    private static final Pattern RELEASE =
            Pattern.compile("(?i)\\b(releases?(\\s+(before|after|since|from|up\\s+to))?|Balsa)\\s+\\d+");

    @Test
    @DisplayName("has under 10,000 words to read in order")
    void startIsShort() {
        assertThat(words(READ_IN_ORDER)).isLessThan(10_000);
    }

    @Test
    @DisplayName("has under 65,000 words in all")
    void wholeIsShort() throws IOException {
        assertThat(words(userPages())).isLessThan(65_000);
    }

    @Test
    @DisplayName("names a release only in the changelog and on the upgrade page")
    void describesToday() throws IOException {
        assertThat(userPages().stream()
                        .filter(page -> !MAY_NAME_RELEASES.contains(page))
                        .flatMap(page -> RELEASE.matcher(SourceFile.read(page))
                                .results()
                                .map(release -> ROOT.relativize(page) + ": " + release.group())))
                .isEmpty();
    }

    private static List<Path> userPages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            List<Path> pages = Stream.concat(BESIDE_DOCS.stream(), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> NOT_FOR_USERS.stream().noneMatch(file::startsWith))
                    .toList();
            assertThat(pages).containsAll(READ_IN_ORDER);
            return pages;
        }
    }

    private static long words(List<Path> pages) {
        return pages.stream()
                .flatMap(page -> WORD.matcher(SourceFile.read(page)).results())
                .count();
    }

    private static List<Path> paths(String... names) {
        return Stream.of(names).map(ROOT::resolve).toList();
    }
}
