package io.balsa.raft.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.benchmarks.node.Subject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ClassPathsTest: The class path of another build")
final class ClassPathsTest {

    @Test
    @DisplayName("has that build's library and this build's harness")
    void order(@TempDir Path dir) throws IOException {
        String library = "io/balsa/raft/RaftNode.class";
        String harness = "io/balsa/raft/benchmarks/node/NodeProcess.class";
        Path other = dir.resolve("other-build");
        Files.createDirectories(other.resolve(harness).getParent());
        Files.createFile(other.resolve(library));
        Files.createFile(other.resolve(harness));

        String classPath = ClassPaths.of(new Contender("old", Subject.BALSA, Optional.of(other.toString())), dir);

        assertThat(first(classPath, library)).isEqualTo(other.resolve(library));
        assertThat(first(classPath, harness)).isNotEmptyFile();
    }

    private static Path first(String classPath, String file) {
        return Stream.of(classPath.split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, file))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
    }
}
