package io.balsa.raft.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The README")
class ReadmeTest {

    private static final Path README = Path.of("..", "README.md");
    private static final Path SOURCE =
            Path.of("src", "main", "java", "io", "balsa", "raft", "examples", "embedding", "Counter.java");

    @Test
    @DisplayName("shows the embedding example's source, apart from line breaks")
    void matchesTheSource() throws IOException {
        String source = Files.readString(SOURCE);
        String compiled = between(source, "// README: begin\n", "// README: end");
        String shown = between(Files.readString(README), "```java\n", "```");

        assertThat(words(shown)).isEqualTo(words(compiled));
    }

    private static String between(String text, String begin, String end) {
        int from = text.indexOf(begin) + begin.length();
        return text.substring(from, text.indexOf(end, from));
    }

    /** The formatter puts each chained call on its own line; the README does not. */
    private static String words(String code) {
        return code.replaceAll("\\s+", "").trim();
    }
}
