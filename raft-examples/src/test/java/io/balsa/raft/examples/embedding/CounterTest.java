package io.balsa.raft.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("CounterTest: The embedding example")
@Tag("long")
class CounterTest {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("continues from the sum of the previous run")
    void keepsItsSumAcrossRuns() throws Exception {
        assertThat(run()).isEqualTo("The sum is 10");
        assertThat(run()).isEqualTo("The sum is 20");
    }

    /** Runs the example in its own process, and returns its last line of output. */
    private String run() throws Exception {
        try (ChildProcess counter = Examples.start(
                directory, Counter.class.getName(), directory.resolve("data").toString(), "127.0.0.1:0")) {
            assertThat(counter.exitCode()).as(counter::log).isZero();
            return counter.output().lines().reduce((first, last) -> last).orElse("");
        }
    }
}
