package io.balsa.raft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sources and pages cite a design decision by its number, which must lead to one section in {@code docs/adr}. */
@DisplayName("DecisionsTest: The design decisions")
@Tag("long")
final class DecisionsTest {

    private static final Path ROOT = SourceFile.reactorRoot();
    private static final Path INDEX = ROOT.resolve("docs/adr/README.md");
    private static final Pattern HEADING = Pattern.compile("(?m)^## ADR (\\d+): ");
    private static final Pattern INDEX_ENTRY = Pattern.compile("\\[(\\d+)]\\([\\w-]+\\.md#adr-\\1-");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Also matches a list of numbers, a number on the comment's next line, and a path that starts with a number. */
    private static final Pattern CITATION =
            Pattern.compile("ADR[\\s*/#]+\\d+|ADRs[\\s*/#]+\\d+(?:(?:,|,? and) \\d+)*|adr/\\d+");

    private static final Set<String> GENERATED = Set.of(".git", "target", "node_modules");
    private static final long MAX_SOURCE_BYTES = 1 << 20;

    @Test
    @DisplayName("each have their own number, and an entry in the index")
    void areIndexed() throws IOException {
        List<String> indexed = numbers(INDEX_ENTRY, SourceFile.read(INDEX));

        assertThat(recorded()).isNotEmpty().doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(indexed);
    }

    @Test
    @DisplayName("are cited only by numbers that exist")
    void citationsLeadSomewhere() throws IOException {
        List<String> recorded = recorded();
        List<Citation> citations = new ArrayList<>();

        collectCitations(ROOT, citations);

        assertThat(citations).anyMatch(citation -> citation.file().toString().endsWith(".java"));
        assertThat(citations)
                .filteredOn(citation -> !recorded.contains(citation.number()))
                .isEmpty();
    }

    private static List<String> recorded() throws IOException {
        return Page.all().stream()
                .filter(page -> page.file().resolveSibling("README.md").equals(INDEX))
                .flatMap(page -> numbers(HEADING, page.text()).stream())
                .toList();
    }

    private static List<String> numbers(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static void collectCitations(Path path, List<Citation> citations) throws IOException {
        if (Files.isDirectory(path)) {
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    if (!GENERATED.contains(child.getFileName().toString()) && !Files.isSymbolicLink(child)) {
                        collectCitations(child, citations);
                    }
                }
            }
        } else if (Files.isRegularFile(path) && Files.size(path) <= MAX_SOURCE_BYTES) {
            // Latin-1 decodes any bytes, so binary files need no exception.
            CITATION.matcher(Files.readString(path, StandardCharsets.ISO_8859_1))
                    .results()
                    .flatMap(citation -> NUMBER.matcher(citation.group()).results())
                    .map(MatchResult::group)
                    .forEach(number -> citations.add(new Citation(ROOT.relativize(path), number)));
        }
    }

    private record Citation(Path file, String number) {}
}
