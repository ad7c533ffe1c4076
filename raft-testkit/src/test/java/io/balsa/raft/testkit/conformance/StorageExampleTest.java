package io.balsa.raft.testkit.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.file.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The examples of docs/guides/extending.md. */
@DisplayName("StorageExampleTest: The storage SPI page")
class StorageExampleTest {

    private static final Path PAGE = Path.of("..", "docs", "guides", "extending.md");
    private static final Path THIS =
            Path.of("src", "test", "java", "io", "balsa", "raft", "testkit", "conformance", "StorageExampleTest.java");

    @TempDir
    Path parent;

    /** Each store has its own directory. After a restart, a new storage opens the same directory. */
    private final StorageUnderTest mine = () -> {
        Path directory = Files.createTempDirectory(parent, "store");
        return () -> FileStorage.open(directory);
    };

    private static final StorageUnderTest SIMULATED = new OnSimulatedDisk(
            disk -> FileStorage.builder(disk).segmentBytes(8192).build());

    @TestFactory
    @DisplayName("has an example that passes in a directory")
    Stream<DynamicTest> keepsItsPromises() {
        return StorageConformance.promises(mine).stream()
                .map(promise -> DynamicTest.dynamicTest(promise.toString(), () -> promise.check(mine)));
    }

    @Tag("long")
    @TestFactory
    @DisplayName("has an example that passes on a simulated disk")
    Stream<DynamicTest> keepsItsPromisesOnASimulatedDisk() {
        return StorageConformance.promises(SIMULATED).stream()
                .map(promise -> DynamicTest.dynamicTest(promise.toString(), () -> promise.check(SIMULATED)));
    }

    @Test
    @DisplayName("shows these examples, apart from display names and line breaks")
    void showsTheseExamples() throws IOException {
        String compiled =
                normalized(Files.readString(THIS) + Files.readString(THIS.resolveSibling("SnapshotTreeTest.java")));
        List<String> shown = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .flatMap(block -> Stream.of(block.group(1).split("\n\n(?=\\S)")))
                .map(StorageExampleTest::normalized)
                .toList();

        assertThat(shown).hasSize(5).allSatisfy(part -> assertThat(compiled).contains(part));
    }

    private static String normalized(String code) {
        return code.replaceAll("@DisplayName\\(\".*?\"\\)", "").replaceAll("\\s+", "");
    }
}
