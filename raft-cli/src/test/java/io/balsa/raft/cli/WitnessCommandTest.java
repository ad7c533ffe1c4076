package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("WitnessCommandTest: balsa witness")
@Timeout(120)
class WitnessCommandTest {

    private static final String TOKEN = "operator-0123456789abcdef";

    @TempDir
    private Path directory;

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    @Tag("long")
    @DisplayName("joins two replicas over TLS, serves operators, redirects clients and closes on SIGTERM")
    void runs() throws Exception {
        List<Integer> ports = Ports.free(4);
        String url = "http://127.0.0.1:" + ports.get(3);
        Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(3));
        Path access = Files.writeString(directory.resolve("access"), "token read,write,admin operator " + TOKEN);
        Launcher launcher = Launcher.java()
                .mainClass(BalsaMain.class, "witness", "--cluster", "shop", "--id", "3", "--join")
                .with("--data", directory.resolve("data").toString(), "--secret-file", secret.toString())
                .with("--peers", "1=" + peer(ports, 1) + ",2=" + peer(ports, 2), "--http-access", access.toString())
                .with("--listen", "127.0.0.1:" + ports.get(2), "--http", "127.0.0.1:" + ports.get(3))
                .with("--election-timeout", "6s", "--set", "maxCommandBytes=2MiB")
                .with(
                        "--set",
                        "snapshots.everyEntries=777",
                        "--events",
                        directory.resolve("events").toString());
        try (RaftEndpoint first = replica(1, ports, secret);
                RaftEndpoint second = replica(2, ports, secret);
                ChildProcess witness = launcher.start(directory);
                RaftClient client = RaftClient.builder()
                        .cluster("shop")
                        .seeds(url)
                        .token(TOKEN)
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            witness.awaitLines(1, "witness 3 of cluster 'shop' answers clients at " + url);

            String servers = first.uri() + "," + second.uri();
            InProcess.run(BalsaMain.commandLine(), List.of("add", 3, peer(ports, 3), "--cluster", servers))
                    .succeeded();

            assertThat(witness.log()).contains("electionTimeout=PT6S", "maxCommandBytes=2097152", "everyEntries=777");
            assertServesOperators(url);
            for (String target : List.of("/kv/plain", "/kv/a%2Fb%25?x=%20", "/kv/%2E%2E", "/admin%2Fmembers")) {
                await().untilAsserted(() -> assertThat(
                                get(url + target, TOKEN).headers().allValues("Location"))
                        .singleElement()
                        .isIn(first.uri() + target, second.uri() + target));
            }
            assertThat(get(first.uri() + "/kv/a%2Fb", "").statusCode()).isEqualTo(400);
            assertThat(client.group(0).propose(new byte[1]).join().result())
                    .asString(UTF_8)
                    .isEqualTo("1");
            witness.terminate();
            assertThat(witness.exitCode()).isEqualTo(143);
            assertThat(directory.resolve("events")).content().contains("node_stopped");
            assertKnowsItsTermAtOnce(launcher, url);
        }
    }

    @ParameterizedTest(name = "explicit: {0}")
    @CsvSource({"true", "false"})
    @Tag("long")
    @DisplayName("bootstraps with replicas that have priorities and addresses without a scheme")
    void bootstraps(boolean explicit) throws Exception {
        List<String> addresses =
                Ports.free(4).stream().map(port -> "127.0.0.1:" + port).toList();
        Launcher launcher = Launcher.java()
                .mainClass(BalsaMain.class, "witness", "--cluster", "shop", "--id", "3", "--priorities", "1=10,2=5")
                .with("--data", directory.resolve("data").toString(), "--explicit-bootstrap=" + explicit)
                .with("--peers", "1=" + addresses.get(0) + ",2=" + addresses.get(1) + ",3=" + addresses.get(2))
                .with("--listen", addresses.get(2), "--http", addresses.get(3), "--election-timeout", "6s");
        try (ChildProcess witness = launcher.start(directory)) {
            witness.awaitLines(1, "witness 3 of cluster 'shop' answers clients");
            try (RaftEndpoint first = preferred(1, addresses, explicit);
                    RaftEndpoint second = preferred(2, addresses, explicit)) {
                String servers = first.uri() + "," + second.uri() + "," + addresses.get(3);
                List<String> command = explicit
                        ? List.of("bootstrap", "--cluster", servers)
                        : List.of("doctor", "--wait=30s", "--cluster", servers);
                // A new JVM can take longer for its first reply than the bootstrap waits.
                await().until(() ->
                        InProcess.run(BalsaMain.commandLine(), List.of("status", "--cluster", addresses.get(3)))
                                        .exitCode()
                                == 0);

                InProcess.run(BalsaMain.commandLine(), command).succeeded();

                await().until(() -> nodes.get(1).status().membershipIndex() > 0);
                assertThat(nodes.get(1).status().membership().members().values())
                        .extracting(member -> member.address() + " " + member.priority() + " " + member.witness())
                        .containsExactly(
                                addresses.get(0) + " 10 false",
                                addresses.get(1) + " 5 false",
                                addresses.get(2) + " 0 true");
            }
        }
    }

    private RaftEndpoint preferred(int id, List<String> addresses, boolean explicit) {
        RaftNode.Builder builder = nodes.builder(id)
                .transport(HttpTransport.builder().listen(addresses.get(id - 1)).build());
        for (int member = 1; member <= 3; member++) {
            builder.member(member, addresses.get(member - 1));
        }
        builder.priority(1, 10).priority(2, 5);
        return RaftEndpoint.builder(nodes.start(explicit ? builder.explicitBootstrap() : builder))
                .admin()
                .start();
    }

    @Test
    @DisplayName("refuses a directory with an unresolved variable")
    void refusesAnUnresolvedDirectory() throws IOException {
        directory = directory.resolve("$(VOLUME)");

        assertThat(witness("127.0.0.1:0").err()).contains("--data", "unresolved variable");
        assertThat(directory).doesNotExist();
    }

    private void assertKnowsItsTermAtOnce(Launcher launcher, String url) throws IOException {
        try (ChildProcess restarted = launcher.start(directory, "restarted")) {
            String firstReport = await().ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> get(url + "/health", TOKEN).body(), body -> !body.isEmpty());

            assertThat(firstReport).as(restarted.log()).containsPattern("\"term\":[1-9]");
        }
    }

    private void assertServesOperators(String url) throws IOException, InterruptedException {
        assertThat(get(url + "/health/ready", "").statusCode()).isEqualTo(200);
        assertThat(get(url + "/metrics", "wrong").statusCode()).isEqualTo(401);
        assertThat(get(url + "/metrics", TOKEN).body()).contains("raft_term", "raft_witness_free_bytes");
        assertThat(get(url + "/admin/members", TOKEN).body()).contains("\"witness\":true");
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        for (String command : List.of("doctor --wait=30s", "status --json", "members --json")) {
            String[] words = command.split(" ", -1);
            InProcess.run(BalsaMain.commandLine(), List.of(words[0], words[1], "--cluster", url, "--token-file", token))
                    .succeeded();
        }
    }

    @Test
    @Tag("long")
    @DisplayName("exits with 1 if its node fails")
    void reportsAFailure() throws Exception {
        Path data = directory.resolve("data");
        List<Integer> ports = Ports.free(1);
        Launcher launcher = Launcher.java()
                .mainClass(BalsaMain.class, "witness", "--id", "2", "--join", "--peers", "1=127.0.0.1:" + ports.get(0))
                .with("--data", data.toString(), "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0")
                .with("--election-timeout", "100ms");
        try (ChildProcess witness = launcher.start(directory)) {
            witness.awaitLines(1, "witness 2");

            Files.delete(data.resolve("identity"));

            assertThat(witness.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(witness.log()).contains("balsa: the witness failed: ", "identity");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --join                               | must not list it with --join
            --set electionTimeot=1s              | --set electionTimeot=1s: the setting is unknown
            --set preVote=maybe                  | true or false
            --set maxCommandBytes=9GiB           | --set maxCommandBytes=9GiB
            --set snapshots.minLogPercent=5000   | minLogPercent
            --heartbeat 1h                       | heartbeatInterval
            --address-override 2                 | ID=ADDRESS
            --priorities 1                       | a priority must be ID=N
            --priorities 4=1                     | node 4 has a priority, but is not among the members
            --tls-key key.pem                    | --tls-certificate, --tls-key and --tls-authorities
            --http-tls-key key.pem               | --http-tls-certificate, --http-tls-key and
            --http-access no-such-file           | cannot read --http-access
            """)
    @DisplayName("names a bad option, and creates no directory")
    @Tag("long")
    void refusesBadOptions(String options, String message) throws IOException {
        Result result = witness("127.0.0.1:0", options.split(" ", -1));

        assertThat(result.err()).contains(message).hasLineCount(1);
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    @DisplayName("refuses to serve other machines unprotected")
    void refusesAnOpenPort() throws IOException {
        assertThat(witness("0.0.0.0:0").err()).contains("needs --http-access and --http-tls-certificate");
    }

    @Test
    @DisplayName("creates no directory if its client port is taken")
    void refusesATakenPort() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Result result = witness("127.0.0.1:" + taken.getLocalPort());

            assertThat(result.err()).contains("cannot listen for clients");
            assertThat(directory.resolve("data")).doesNotExist();
        }
    }

    @Test
    @DisplayName("refuses the directory of a full replica")
    void refusesAFullReplica() throws IOException {
        nodes.start(nodes.builder(3, 3).storage(FileStorage.open(directory.resolve("data"))));
        nodes.stop(3);

        Result result = witness("127.0.0.1:0");

        assertThat(result.err()).contains("has the store of a full replica, but was started as a witness");
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    private Result witness(String clients, String... more) throws IOException {
        List<Integer> ports = Ports.free(3);
        List<Object> line = new ArrayList<>(List.of("witness", "--cluster", "shop", "--id", 3));
        line.addAll(List.of("--data", directory.resolve("data"), "--listen", "127.0.0.1:0", "--http", clients));
        line.addAll(List.of("--peers", "1=" + peer(ports, 1) + ",2=" + peer(ports, 2) + ",3=" + peer(ports, 3)));
        line.addAll(List.of(more));
        return InProcess.run(BalsaMain.commandLine(), line);
    }

    private RaftEndpoint replica(int id, List<Integer> ports, Path secret) {
        RaftNode node = nodes.start(nodes.builder(id)
                .member(1, peer(ports, 1))
                .member(2, peer(ports, 2))
                .stateMachine(new Counter())
                .transport(HttpTransport.builder()
                        .listen("127.0.0.1:" + ports.get(id - 1))
                        .tls(Tls.sharedSecret(secret))
                        .build()));
        return RaftEndpoint.builder(node).admin().start();
    }

    private static String peer(List<Integer> ports, int id) {
        return "https://127.0.0.1:" + ports.get(id - 1);
    }

    private HttpResponse<String> get(String url, String token) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        return http.send(
                request.header("Authorization", "Bearer " + token).build(), HttpResponse.BodyHandlers.ofString());
    }
}
