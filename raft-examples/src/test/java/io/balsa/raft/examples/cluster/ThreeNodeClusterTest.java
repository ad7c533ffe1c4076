package io.balsa.raft.examples.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.cluster.Cluster.Server;
import io.balsa.raft.fixtures.ChildProcess;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@DisplayName("ThreeNodeClusterTest: The three-node cluster example")
class ThreeNodeClusterTest {

    @TempDir
    private Path folder;

    @Test
    @DisplayName("passes its self-test, and exits with code 0")
    void passesItsSelfTest() throws Exception {
        try (ChildProcess process = Examples.start(folder, ThreeNodeCluster.class.getName())) {
            assertThat(process.exitCode()).as(process.log()).isZero();
            assertThat(process.output())
                    .contains(
                            "node 3 has exactly the 100 texts",
                            "is stopped",
                            "exactly the 200 texts",
                            "All checks passed.")
                    .doesNotContain("FAILED");
        }
    }

    @Test
    @DisplayName("fails its self-test if one server's state differs from the others'")
    void detectsDivergence() throws Exception {
        try (Cluster<Texts> cluster = new Cluster<>()) {
            ThreeNodeCluster.start(cluster, folder);
            Server<Texts> leader = cluster.leader();
            Command stray = new Command(1, 1, ByteBuffer.wrap(Texts.command("stray", "of one server")));
            leader.node()
                    .read(ReadPolicy.LOCAL, () -> leader.state().apply(stray))
                    .get();

            assertThat(new SelfTest(cluster).run()).isFalse();
        }
    }

    @Test
    @DisplayName("writes the lines of standard input with --no-self-test")
    void writesInputLines() throws Exception {
        try (ChildProcess process = Examples.start(folder, ThreeNodeCluster.class.getName(), "--no-self-test")) {
            process.send("greeting=good morning");

            process.awaitLines(1, "committed at index");
            process.closeInput();
            assertThat(process.exitCode()).isZero();
        }
    }
}
