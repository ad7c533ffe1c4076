package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("KvProgramIT: kvstore.jar")
class KvProgramIT {

    private static final String ESCAPE = "\u001b";

    @TempDir
    private Path directory;

    @Test
    @DisplayName("demo prints its steps, and all checks pass")
    @Tag("soak")
    void demoPasses() throws Exception {
        Result run = Jar.run(directory, "demo");

        assertThat(run.out()).contains("All checks passed").doesNotContain("FAILED");
        assertThat(run.err()).isEmpty();
        assertThat(run.exitCode()).isZero();
    }

    @Tag("soak")
    @Test
    @DisplayName("demo --json prints the result as JSON, and its steps to standard error")
    void demoPrintsJson() throws Exception {
        Result run = Jar.run(directory, "demo", "--json");

        assertThat(run.out()).isEqualTo(lines("{\"everyCheckHeld\":true}"));
        assertThat(run.err()).contains("All checks passed");
        assertThat(run.exitCode()).isZero();
    }

    @Tag("long")
    @Test
    @DisplayName("uses colours only on a terminal, and never with NO_COLOR")
    void usesColoursOnlyOnATerminal() throws Exception {
        String[] status = {"status", "--timeout", "100ms", "--cluster", "http://127.0.0.1:1"};
        Map<String, String> likeATerminal = Map.of("CLICOLOR_FORCE", "1");
        Map<String, String> withoutColour = Map.of("CLICOLOR_FORCE", "1", "NO_COLOR", "1");

        assertThat(Jar.launcher(status)
                        .environment(likeATerminal)
                        .run(directory)
                        .out())
                .contains(ESCAPE);
        assertThat(Jar.launcher(status)
                        .environment(withoutColour)
                        .run(directory)
                        .out())
                .contains("does not answer")
                .doesNotContain(ESCAPE);
        assertThat(Jar.run(directory, status).out()).contains("does not answer").doesNotContain(ESCAPE);
    }

    @Tag("soak")
    @Test
    @DisplayName("put, get, cas, delete and status work against a cluster")
    void clientCommands() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, Jar.path().toString(), 3, Timeouts.ABOVE_PAUSES)) {
            cluster.startAll();
            String servers = cluster.clients().stream().map(Object::toString).collect(Collectors.joining(","));

            assertThat(client(servers, "put", "k", "eins")).isEqualTo(new Result(0, "", ""));
            assertThat(client(servers, "get", "k")).isEqualTo(new Result(0, lines("eins"), ""));
            assertThat(client(servers, "cas", "k", "--expect", "zwei", "drei"))
                    .isEqualTo(new Result(1, "", lines("kvstore: nothing was changed: the key holds 'eins'")));
            assertThat(client(servers, "delete", "k")).isEqualTo(new Result(0, lines("deleted"), ""));
            assertThat(client(servers, "get", "k")).isEqualTo(new Result(1, "", lines("kvstore: there is no key 'k'")));
            Result status = Jar.run(directory, "status", "--json", "--cluster", servers);
            assertThat(status.out()).contains("\"role\":\"leader\"").contains("\"role\":\"follower\"");
            assertThat(status.exitCode()).isZero();
        }
    }

    @Tag("long")
    @Test
    @DisplayName("server shuts down gracefully on SIGTERM, and restarts with its data")
    void shutsDownGracefully() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, Jar.path().toString(), 1, Timeouts.ABOVE_PAUSES)) {
            cluster.startAll();
            KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
            client.put("k", new byte[] {1, 2});

            Process process = cluster.process(1);
            process.destroy();

            assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
            assertThat(cluster.logOf(1))
                    .content()
                    .contains("node 1 of cluster 'balsa' answers")
                    .doesNotContain("WARN", "ERROR", "Exception");
            cluster.startAll();
            assertThat(client.get("k"))
                    .hasValueSatisfying(value -> assertThat(value).containsExactly(1, 2));
        }
    }

    private Result client(String servers, String... arguments) throws Exception {
        String[] all = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, all, 0, arguments.length);
        all[arguments.length] = "--cluster";
        all[arguments.length + 1] = servers;
        return Jar.run(directory, all);
    }

    private static String lines(String line) {
        return line + System.lineSeparator();
    }
}
