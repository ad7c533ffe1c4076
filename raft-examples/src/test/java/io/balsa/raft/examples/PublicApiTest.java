package io.balsa.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Users copy the examples, so the main sources of all examples may use only Balsa's public API. */
@Tag("long")
final class PublicApiTest {

    /** raft-cli is a program without a module descriptor. These classes are its only API. */
    private static final Set<String> CLI_API =
            Set.of("io.balsa.raft.cli.MainCommand", "io.balsa.raft.cli.ClientOptions");

    private static final Pattern BALSA_CLASS = Pattern.compile("(io\\.balsa(?:\\.[a-z]\\w*)+)\\.[A-Z*]\\w*");
    private static final Pattern UNQUALIFIED_EXPORT = Pattern.compile("exports ([\\w.]+);");
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");

    @Test
    void examplesUseOnlyExportedPackages() throws IOException {
        List<Path> examples = mainSources(Path.of("."));
        Set<String> allowed = exportedPackages();
        for (Path source : examples) {
            matches(PACKAGE, source).forEach(match -> allowed.add(match.group(1)));
        }

        assertThat(examples)
                .map(source -> source.getFileName().toString())
                .contains("KvServer.java", "LedgerDemo.java", "Teller.java");
        for (Path source : examples) {
            assertThat(matches(BALSA_CLASS, source)
                            .filter(match -> !allowed.contains(match.group(1)))
                            .map(MatchResult::group))
                    .as("classes outside the exported packages in %s", source)
                    .isSubsetOf(CLI_API);
        }
    }

    /** The libraries are the modules that the BOM lists. A library without a descriptor exports all its packages. */
    private static Set<String> exportedPackages() throws IOException {
        String bom = Files.readString(Path.of("../integrations/raft-bom/pom.xml"));
        List<Path> libraries = matches(Pattern.compile("<module>(.*)</module>"), Path.of("../pom.xml"))
                .map(match -> Path.of("..", match.group(1), "src/main/java"))
                .filter(sources -> bom.contains("<artifactId>" + sources.getName(sources.getNameCount() - 4) + "<"))
                .filter(Files::exists)
                .toList();
        Set<String> exported = new HashSet<>();
        for (Path library : libraries) {
            Path descriptor = library.resolve("module-info.java");
            boolean modular = Files.exists(descriptor);
            for (Path source : modular ? List.of(descriptor) : mainSources(library)) {
                matches(modular ? UNQUALIFIED_EXPORT : PACKAGE, source).forEach(match -> exported.add(match.group(1)));
            }
        }
        return exported;
    }

    private static List<Path> mainSources(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().matches(".*src.main.java.*\\.java"))
                    .toList();
        }
    }

    private static Stream<MatchResult> matches(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file)).results();
    }
}
