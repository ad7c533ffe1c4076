package io.balsa.raft.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One page of the documentation.
 *
 * @param file where it stands
 * @param text all of it
 * @param prose the lines outside blocks of code
 */
record Page(Path file, String text, List<String> prose) {

    private static final Pattern FENCE = Pattern.compile("^\\s*(```|~~~).*");
    private static final Pattern LINK = Pattern.compile("]\\(<?([^)>\\s]+)>?(?: \"[^\"]*\")?\\)");
    private static final Pattern CODE = Pattern.compile("`[^`]*`");
    private static final Pattern HEADING = Pattern.compile("^#{1,6} +(.+?)(?: +#+)? *$");
    private static final List<String> READMES = List.of(
            "benchmarks/README.md",
            "benchmarks/RESULTS.md",
            "raft-examples/README.md",
            "verification/simulations/src/test/mutants/README.md");

    /** The pages at the top level, in {@code verification} and below {@code docs}, and the modules' READMEs, sorted. */
    static List<Page> all() throws IOException {
        Path root = SourceFile.reactorRoot();
        try (Stream<Path> beside = Files.list(root);
                Stream<Path> checks = Files.list(root.resolve("verification"));
                Stream<Path> below = Files.walk(root.resolve("docs"))) {
            return Stream.of(beside, checks, below, READMES.stream().map(root::resolve))
                    .flatMap(files -> files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .map(Page::read)
                    .toList();
        }
    }

    static Page read(Path file) {
        String text = SourceFile.read(file);
        List<String> prose = new ArrayList<>();
        boolean inCode = false;
        for (String line : text.lines().toList()) {
            if (FENCE.matcher(line).matches()) {
                inCode = !inCode;
            } else if (!inCode) {
                prose.add(line);
            }
        }
        return new Page(file, text, prose);
    }

    /** Where its links lead, as they are written, those of pictures included. */
    List<String> links() {
        return prose.stream()
                .map(line -> CODE.matcher(line).replaceAll("code"))
                .flatMap(line -> LINK.matcher(line).results())
                .map(link -> link.group(1))
                .toList();
    }

    /** The valid targets after a {@code #} in a link: the anchors that GitHub generates for the page's headings. */
    Set<String> anchors() {
        Set<String> anchors = new HashSet<>();
        Map<String, Integer> seen = new HashMap<>();
        for (String line : prose) {
            Matcher heading = HEADING.matcher(line);
            if (heading.matches()) {
                String anchor = anchorOf(heading.group(1));
                int before = seen.merge(anchor, 1, Integer::sum) - 1;
                anchors.add(before == 0 ? anchor : anchor + "-" + before);
            }
        }
        return anchors;
    }

    private static String anchorOf(String heading) {
        return heading.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }
}
