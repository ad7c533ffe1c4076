package io.balsa.raft.examples.kvstore;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each subpackage may use only the packages listed for it, and never the root package. */
@Tag("long")
final class PackageLayoutTest {

    @Test
    void kvstorePackagesDependInOneDirection() throws IOException {
        assertLayout(
                "raft-examples",
                "io.balsa.raft.examples.kvstore",
                Map.of(
                        "state", List.of(),
                        "protocol", List.of("state"),
                        "client", List.of("state", "protocol"),
                        "http", List.of("state", "protocol"),
                        "server", List.of("state", "protocol", "http"),
                        "cli", List.of("state", "protocol", "client", "http", "server"),
                        "demo", List.of("protocol", "client", "server", "cli")));
    }

    @Test
    void benchmarkPackagesDependInOneDirection() throws IOException {
        assertLayout(
                "benchmarks",
                "io.balsa.raft.benchmarks",
                Map.ofEntries(
                        entry("support", List.of()),
                        entry("measure", List.of()),
                        entry("load", List.of("support")),
                        entry("report", List.of("measure")),
                        entry("protobuf", List.of()),
                        entry("service", List.of("load", "protobuf")),
                        entry("node", List.of("support", "measure", "load", "service")),
                        entry("cluster", List.of("support", "measure", "load", "report", "service", "node")),
                        entry("index", List.of("support", "report")),
                        entry("watch", List.of("support", "report")),
                        entry("edge", List.of("support", "measure", "report")),
                        entry("page", List.of("report")),
                        entry("round", List.of("support", "measure"))));
    }

    private static void assertLayout(String module, String base, Map<String, List<String>> allowed) throws IOException {
        Path root = Path.of("..", module, "src/main/java", base.replace('.', '/'));
        // Quoted names are loggers and the main classes of child processes.
        Pattern reference = Pattern.compile("(?<!\")" + Pattern.quote(base) + "\\.(\\w+)");
        List<Path> sources;
        try (Stream<Path> files = Files.walk(root)) {
            sources = files.filter(Files::isRegularFile)
                    .map(root::relativize)
                    .filter(file -> file.getNameCount() > 1)
                    .toList();
        }

        assertThat(sources.stream().map(file -> file.getName(0).toString())).hasSameElementsAs(allowed.keySet());
        for (Path source : sources) {
            String own = source.getName(0).toString();
            List<String> used = reference
                    .matcher(Files.readString(root.resolve(source)))
                    .results()
                    .map(match -> match.group(1))
                    .filter(name -> !name.equals(own))
                    .toList();
            assertThat(used).as("packages used by %s", source).isSubsetOf(allowed.get(own));
        }
    }
}
