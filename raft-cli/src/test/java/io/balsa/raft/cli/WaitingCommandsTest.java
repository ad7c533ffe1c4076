package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("WaitingCommandsTest: Commands on a cluster that is not ready")
@Timeout(60)
class WaitingCommandsTest {

    private record Running(StringWriter out, StringWriter err, CompletableFuture<Integer> exitCode) {

        void awaitError(String... parts) {
            await().untilAsserted(() -> assertThat(err.toString()).contains(parts));
        }
    }

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    /** One test, so that the commands share the seconds before the first line. */
    @Test
    @Tag("long")
    @DisplayName("say on standard error what they wait for, and finish once there is a leader")
    void sayWhatTheyWaitFor() throws IOException {
        RaftNode first = nodes.start(nodes.builder(1, 2).stateMachine(new CoordinationStateMachine()));
        Path file = directory.resolve("backup");
        try (RaftEndpoint endpoint = RaftEndpoint.builder(first).admin().start();
                ServerSocket hung = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String silent = "http://127.0.0.1:" + hung.getLocalPort();
            Running change = start("prioritize", 1, 5, "--json", "--cluster", endpoint.uri());
            Running backup = start("backup", file, "--json", "--cluster", endpoint.uri());
            Running read = start("key", "get", "a", "--timeout", "1m", "--cluster", endpoint.uri());
            Running status = start("status", "--timeout", "1m", "--cluster", silent);

            change.awaitError("balsa: still waiting after ", "no leader is known", "'doctor' names the cause");
            backup.awaitError("balsa: still waiting after ", endpoint.uri().toString());
            read.awaitError("balsa: still waiting after ", "group 0 has not replied");
            status.awaitError("balsa: still waiting after ", "no reply to GET " + silent);
            assertThat(List.of(change, backup, read, status))
                    .allSatisfy(command -> assertThat(command.out().toString()).isEmpty());

            RaftNode second = nodes.start(nodes.builder(2, 2).stateMachine(new CoordinationStateMachine()));
            try (RaftEndpoint other = RaftEndpoint.builder(second).admin().start()) {
                for (Running command : List.of(change, backup)) {
                    assertThat(command.exitCode().join())
                            .as("%s and %s: %s", endpoint.uri(), other.uri(), command.err())
                            .isZero();
                    assertThat(command.out().toString()).startsWith("{").hasLineCount(1);
                }
            }
        }
        assertThat(file).isNotEmptyFile();
    }

    @Test
    @DisplayName("doctor advises waiting for a node that has yet to start, and a restart for one that has stopped")
    void doctorWaitsForAStart() {
        RaftNode node = nodes.builder(1, 1).build();
        try (RaftEndpoint endpoint = RaftEndpoint.builder(node).admin().start()) {
            List<Object> doctor = List.of("doctor", "--cluster", endpoint.uri());

            Result starting = InProcess.run(BalsaMain.commandLine(), doctor);
            node.start();
            node.close();
            Result stopped = InProcess.run(BalsaMain.commandLine(), doctor);

            assertThat(starting.exitedWith(19).out()).contains("still starting").doesNotContain("restart");
            assertThat(stopped.exitedWith(19).out()).contains("restart it");
        } finally {
            node.close();
        }
    }

    private Running start(Object... line) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        return new Running(
                out,
                err,
                CompletableFuture.supplyAsync(
                        () -> BalsaMain.commandLine()
                                .setOut(new PrintWriter(out, true))
                                .setErr(new PrintWriter(err, true))
                                .execute(Stream.of(line).map(String::valueOf).toArray(String[]::new)),
                        threads));
    }
}
