package io.balsa.raft.server;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.server.Bank.Add;
import io.balsa.raft.server.Bank.Balance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class RaftServerTest {

    @TempDir
    private Path folder;

    @Test
    void servesClientsAndMetricsAndKeepsItsData() throws Exception {
        for (long run = 1; run <= 2; run++) {
            try (RaftServer server = OneServer.of(folder, OneServer.settings(folder))) {
                server.start(new Bank());
                try (RaftClient client = RaftClient.of("bank", server.uri().toString())) {
                    assertThat(client.typed(Bank.PROTOCOL).call(new Add("ada", 5)))
                            .isEqualTo(5 * run);
                }
                assertThat(get(server.uri() + "/metrics")).contains("raft_term", "jvm_memory_used_bytes");
                assertThat(get(server.uri() + "/admin/members")).contains("127.0.0.1:7001");
            }
        }
        assertThat(folder.resolve("data-1")).isDirectory();
    }

    @Test
    void waitsForTheBootstrapByDefault() throws Exception {
        String settings = OneServer.settings(folder).replace("balsa.node.automatic-bootstrap=true", "");
        try (RaftServer server = OneServer.of(folder, settings)) {
            RaftNode node = server.start(new Bank());
            await().until(() -> node.health().has(RaftHealth.Kind.AWAITS_BOOTSTRAP));
            assertThat(node.health().toString()).contains("automatic-bootstrap");

            node.membership().bootstrap().join();

            assertThat(Bank.PROTOCOL.retryingClient(node).ask(new Balance("ada")))
                    .isZero();
        }
    }

    @Test
    void joinsUnlessItIsAMember() throws IOException {
        try (RaftServer server = OneServer.of(folder, OneServer.settings(folder).replace("members.1", "members.2"))) {
            assertThat(server.start(new Bank()).health().has(RaftHealth.Kind.NO_MEMBER))
                    .isTrue();
        }
    }

    @Test
    void closesOnAnInterruptedThread() throws IOException {
        RaftServer server = OneServer.of(folder, OneServer.settings(folder));
        RaftNode node = server.start(new Bank());
        RaftClient client = RaftClient.of("bank", server.uri().toString());

        Thread.currentThread().interrupt();
        client.close();
        server.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(node.terminated()).isCompleted();
        new ServerSocket(server.uri().getPort(), 1, InetAddress.getLoopbackAddress()).close();
        assertThatIllegalStateException().isThrownBy(() -> server.start(new Bank()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            balsa.endpoint.admn=true               | line 7: balsa.endpoint.admn is unknown; the nearest valid key is balsa.endpoint.admin
            balsa.node.member.2=a:1                | the nearest valid key is balsa.node.members.2
            balsa.config.election-timout=1s        | the nearest valid key is balsa.config.election-timeout
            cluster=bank                           | the nearest valid key is balsa.cluster
            balsa.peers.ssl-bundle=tls             | balsa.peers.ssl-bundle is unknown
            balsa.cluster=bank                     | line 7: balsa.cluster is set twice
            balsa.config.results-version=1b        | balsa.config.results-version is invalid: '1b' is not a whole number
            balsa.snapshots.every-entries=50k      | balsa.snapshots.every-entries is invalid: '50k' is not a whole number
            balsa.endpoint.admin=ture              | balsa.endpoint.admin is invalid: 'ture' is not true or false
            balsa.node.priorities.1=high           | balsa.node.priorities.1 is invalid
            balsa.node.id=2                        | balsa.node.id is not 1
            balsa.node.explicit-bootstrap=true     | set only one of balsa.node.explicit-bootstrap and
            balsa.peers.tls.key=n1.key             | balsa.peers.tls.certificate is not set
            balsa.peers.secret-file=absent         | balsa.peers.secret-file is invalid: the file absent is missing
            balsa.endpoint.advertise=node{ID}:8001 | balsa.endpoint.advertise has braces
            balsa.endpoint.access-file=            | balsa.endpoint.access-file is empty
            balsa.endpoint.access-file=absent.txt  | balsa.endpoint.access-file is invalid
            balsa.endpoint.access-file=keys\\tokens | balsa.endpoint.access-file has a single backslash
            balsa.endpoint.access-file="a.txt"     | balsa.endpoint.access-file is in quotes
            balsa.endpoint.access-file=a.txt # why | balsa.endpoint.access-file ends with a comment
            app.token=${BALSA_TEST_UNSET}          | app.token needs the environment variable BALSA_TEST_UNSET
            """)
    void mistakeNamesTheFileAndTheKeyAndLeavesNoData(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> {
                    try (RaftServer server = OneServer.of(folder, OneServer.settings(folder) + line)) {
                        server.start(new Bank());
                    }
                })
                .withMessageStartingWith(folder.resolve("bank.properties").toString())
                .withMessageContaining(message);
        assertThat(folder.resolve("data-1")).doesNotExist();
    }

    @Test
    void readsAFileAsWindowsSavesIt() throws IOException {
        String settings =
                "\uFEFF# see notes\\today\r\n  app.path = ${PATH} \r\n\r\napp.text: \"café\" #1 of {id}\\\\\r\n";

        try (RaftServer server = OneServer.of(folder, settings)) {
            assertThat(server.setting("app.path")).isEqualTo(System.getenv("PATH"));
            assertThat(server.setting("app.text")).isEqualTo("\"café\" #1 of 1\\");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> server.setting("app.other"))
                    .withMessageContaining("app.other is not set");
        }
    }

    @Test
    void refusesTwoSpellingsOfOneKey() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OneServer.of(folder, "balsa.config.pre-vote=on\nbalsa.config.preVote=off"))
                .withMessageContaining("line 2: balsa.config.preVote is set twice");
    }

    @Test
    void refusesAnotherEncoding() throws IOException {
        Path file = Files.writeString(folder.resolve("wide.properties"), OneServer.settings(folder), UTF_16);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RaftServer(file, 1))
                .withMessageContaining("save it as UTF-8");
    }

    private static String get(String url) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
