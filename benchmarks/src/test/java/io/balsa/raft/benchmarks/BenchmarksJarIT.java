package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.BundledTerms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("BenchmarksJarIT: benchmarks.jar")
final class BenchmarksJarIT {

    private static final Path JAR = Path.of("target/benchmarks.jar");

    @Test
    @DisplayName("has the terms and the Maven metadata of each library in it")
    void declaresItsLibraries() throws IOException {
        assertThat(BundledTerms.problemsOf(JAR)).isEmpty();
    }

    @Test
    @DisplayName("states no version of Balsa's libraries, so that a build of any version can run ahead of it")
    void hasNoLibraryVersions() throws IOException {
        try (ZipFile jar = new ZipFile(JAR.toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .noneMatch(name -> name.startsWith("META-INF/maven/io.balsa/raft-"));
        }
    }
}
