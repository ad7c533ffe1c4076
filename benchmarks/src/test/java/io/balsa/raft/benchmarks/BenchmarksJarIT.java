package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.BundledTerms;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("BenchmarksJarIT: benchmarks.jar")
final class BenchmarksJarIT {

    private static final Path JAR = Path.of("target/benchmarks.jar");

    @Test
    @DisplayName("has the terms and the Maven metadata of each library in it")
    void declaresItsLibraries() throws IOException {
        assertThat(BundledTerms.problemsOf(JAR)).isEmpty();
    }

    @Test
    @DisplayName("runs a microbenchmark without a warning, and passes the JVM's flags on to the fork")
    void runsJmhWithoutWarnings(@TempDir Path directory) throws IOException {
        // JMH's lock file is in the temporary directory, and would fail this test beside another run.
        Launcher jmh = Launcher.java("-Djava.io.tmpdir=" + directory, "-jar", JAR.toString())
                .with("jmh", "CoreStep", "-wi", "0", "-i", "1", "-r", "1ms", "-foe", "true");

        ChildProcess.Result result = jmh.run(directory).succeeded();

        assertThat(result.out())
                .contains("# Fork: 1 of 1", "Run complete")
                .containsPattern("# VM options: .*UseSerialGC");
        assertThat(result.both()).doesNotContain("WARNING");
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
