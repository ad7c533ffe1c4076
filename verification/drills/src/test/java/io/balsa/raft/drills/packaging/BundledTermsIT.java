package io.balsa.raft.drills.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.BundledTerms;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("BundledTermsIT: An executable jar")
final class BundledTermsIT {

    private static final String CLI = "../../raft-cli/target/balsa.jar";

    @ParameterizedTest
    @ValueSource(
            strings = {"../../raft-examples/target/kvstore.jar", CLI, "../../raft-testkit/target/raft-testkit.jar"})
    @DisplayName("has the terms and the Maven metadata of each library in it")
    void declaresItsLibraries(String jar) throws IOException {
        assertThat(BundledTerms.problemsOf(Path.of(jar))).isEmpty();
    }

    @Test
    @DisplayName("fails the check with a new library, a relocated library, a lost licence or lost metadata")
    void findsWhatIsUndeclared(@TempDir Path directory) throws IOException {
        Path copy = Files.copy(Path.of(CLI), directory.resolve("copy.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(copy)) {
            Files.createFile(Files.createDirectories(jar.getPath("org/example")).resolve("New.class"));
            Files.createFile(
                    Files.createDirectories(jar.getPath("picocli/shaded/other")).resolve("Moved.class"));
            Files.delete(jar.getPath("META-INF/licenses/Apache-2.0.txt"));
            Files.delete(jar.getPath("META-INF/maven/info.picocli/picocli/pom.properties"));
        }

        assertThat(BundledTerms.problemsOf(copy))
                .satisfiesExactlyInAnyOrder(
                        problem -> assertThat(problem).startsWith("org/example/ has no terms"),
                        problem -> assertThat(problem).startsWith("picocli/shaded/other/ has no terms"),
                        problem -> assertThat(problem).contains("jackson/NOTICE", "Apache-2.0.txt"),
                        problem -> assertThat(problem).contains("micrometer/NOTICE", "Apache-2.0.txt"),
                        problem -> assertThat(problem).contains("picocli/NOTICE", "Apache-2.0.txt"),
                        problem -> assertThat(problem).contains("prometheus/NOTICE", "Apache-2.0.txt"),
                        problem -> assertThat(problem).contains("info.picocli"));
    }
}
