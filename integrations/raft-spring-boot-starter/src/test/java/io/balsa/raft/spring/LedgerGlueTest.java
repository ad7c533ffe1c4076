package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The Spring ledger")
class LedgerGlueTest {

    private static final Path SOURCES = Path.of("..", "spring-ledger", "src");
    private static final Path BUSINESS_LOGIC = SOURCES.resolve("main/java/ledger/Book.java");
    private static final Pattern NOT_CODE = Pattern.compile("(package|import) [^;]*;|/\\*\\*[^/]*\\*/|");

    @Test
    @DisplayName("has at most 40 lines outside its business logic, counting tests, properties, annotations and braces")
    void glueIsShort() throws IOException {
        List<String> glue = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(path -> Files.isRegularFile(path) && !path.equals(BUSINESS_LOGIC))
                    .toList()) {
                glue.addAll(Files.readAllLines(file));
            }
        }
        glue.removeIf(line -> NOT_CODE.matcher(line.strip()).matches());

        assertThat(glue).hasSizeBetween(1, 40).allMatch(line -> line.length() <= 120);
        assertThat(BUSINESS_LOGIC).content().doesNotContain("io.balsa", "springframework", "jackson");
    }

    @Test
    @DisplayName("contains the Java code that the guide shows")
    void guideQuotesIt() throws IOException {
        String source = Files.readString(BUSINESS_LOGIC.resolveSibling("Ledger.java"));
        String guide = Files.readString(Path.of("..", "..", "docs", "spring-boot.md"));

        assertThat(Pattern.compile("(?s)```java(.*?)```").matcher(guide).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block.group(1)));
    }
}
