package io.balsa.raft.examples.advanced;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@DisplayName("AdvancedFeaturesTest: The advanced features example")
class AdvancedFeaturesTest {

    @TempDir
    private Path folder;

    @Test
    @DisplayName("passes the check of every feature, and exits with code 0")
    void passesAllChecks() throws Exception {
        try (ChildProcess process = Examples.start(folder, AdvancedFeatures.class.getName())) {
            assertThat(process.exitCode()).as(process.log()).isZero();

            assertThat(process.output().lines().map(line -> line.split(" {2,}", 2)[0]))
                    .containsExactly(
                            "batching",
                            "ReadIndex",
                            "lease read",
                            "PreVote",
                            "CheckQuorum",
                            "snapshot",
                            "compaction",
                            "learner",
                            "leadership transfer",
                            "membership change",
                            "session",
                            "events");
        }
    }
}
