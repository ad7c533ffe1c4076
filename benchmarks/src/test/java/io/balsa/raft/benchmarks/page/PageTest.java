package io.balsa.raft.benchmarks.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@DisplayName("The performance page")
final class PageTest {

    private static final String RESULT = """
            {"machine": "2 cores", "work": "5 rounds", "sync delay": "0 us", "ratiosTo": "null", "medians": [
              {"subject": "null", "load": "async", "concurrency": 1024, "commits/s": 200000, "p50 us": 900, "p99 us": 2000},
              {"subject": "balsa", "load": "async", "concurrency": 1024, "commits/s": 123456, "p50 us": 1234, "p99 us": 9000,
               "payloadBytes": 256, "CPU s/million commits": 2.5, "bytes allocated/commit, leader": 820.4, "max us": 1},
              {"subject": "balsa@old", "load": "async", "concurrency": 1024, "commits/s": 5, "p50 us": 5, "p99 us": 5},
              {"subject": "null", "load": "async", "concurrency": 1, "commits/s": 2000, "p50 us": 100, "p99 us": 200},
              {"subject": "balsa", "load": "async", "concurrency": 1, "commits/s": 1000, "p50 us": 1000, "p99 us": 2000}],
             "rounds": [
              {"subject": "balsa", "load": "async", "concurrency": 1, "commits/s": 900, "disturbed": 1.0},
              {"subject": "balsa", "load": "async", "concurrency": 1, "commits/s": 1100, "disturbed": 1.0, "failed tries": 1.0},
              {"subject": "balsa", "load": "async", "concurrency": 1, "live heap MiB": 9}]}
            """;

    @TempDir
    private Path docs;

    @BeforeEach
    void writePage() throws IOException {
        Files.writeString(
                docs.resolve("performance.md"),
                "above\n" + PageCommand.BEGIN + "\nstale\n" + PageCommand.END + "\nbelow\n");
    }

    @Test
    @DisplayName("shows the committed results, and no others")
    void committed() throws IOException {
        Path real = Path.of("..", "docs");

        if (Files.exists(real.resolve("performance.json"))) {
            assertCurrent(real);
        } else {
            assertThat(Files.readString(real.resolve("performance.md"))).doesNotContain(PageCommand.BEGIN);
        }
    }

    @Test
    @DisplayName("gets a table and a chart that its data file reproduces")
    void generated() throws IOException {
        Path result = Files.writeString(docs.resolve("run.json"), RESULT);

        int exitCode = new CommandLine(new PageCommand()).execute("--docs", docs.toString(), result.toString());

        assertThat(exitCode).isZero();
        assertThat(Files.readString(docs.resolve("performance.md")))
                .startsWith("above\n")
                .endsWith("\nbelow\n")
                .contains("| 1 | async, 1,024 | `null` | 200,000 |  | 1.00 | 0.9 | 2 |  |  |")
                .contains(
                        "| | | `balsa` | 123,000 |  | 0.62 | 1.23 | 9 | 2.5 | 820 |",
                        "`balsa` | 1,000 | 900–1,100; disturbed: 2; failed tries: 1 | 0.50 |")
                .doesNotContain("stale", "@old");
        assertThat(Files.readString(docs.resolve("performance.svg")))
                .as("1,000/s is the left edge, and 1 ms the middle")
                .contains("points='60,215 ");
        assertCurrent(docs);
    }

    @ParameterizedTest(name = "{2}")
    @DisplayName("refuses results that it would misrepresent")
    @CsvSource({
        "'\"0 us', '\"1000 us', --sync-delay",
        "256, 16, --payload",
        "ratiosTo, x, baseline",
        "async, blocking, async load",
        "], '', not a benchmark result"
    })
    void refused(String from, String to, String message) throws IOException {
        Path result = Files.writeString(docs.resolve("run.json"), RESULT.replace(from, to));

        assertThatThrownBy(() -> PageCommand.generate(docs, List.of(result)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    private static void assertCurrent(Path docs) throws IOException {
        for (Map.Entry<Path, String> file :
                PageCommand.generate(docs, List.of()).entrySet()) {
            assertThat(Files.readString(file.getKey()))
                    .as("%s; regenerate it with benchmarks.jar page", file.getKey())
                    .isEqualToNormalizingNewlines(file.getValue());
        }
    }
}
