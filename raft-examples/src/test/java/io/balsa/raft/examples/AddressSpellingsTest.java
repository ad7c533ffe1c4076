package io.balsa.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.examples.kvstore.server.Peers;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.fixtures.Spellings;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("AddressSpellingsTest: Builders, clients and flags")
@Timeout(60)
@Tag("long")
class AddressSpellingsTest {

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.balsa.raft.fixtures.Spellings#valid")
    @DisplayName("accept the same spellings")
    void accept(String spelling) throws IOException {
        List<Integer> ports = Ports.free(2);
        String peer = Spellings.of(spelling, ports.get(0));
        String clients = Spellings.of(spelling, ports.get(1));
        String usual = "http://127.0.0.1:" + ports.get(0);
        RaftNode node = nodes.start(nodes.builder(1).member(1, peer).transport(listening(peer)));

        try (RaftEndpoint endpoint = RaftEndpoint.builder(node)
                        .listen(clients)
                        .advertise(clients)
                        .admin()
                        .start();
                RaftClient client =
                        RaftClient.builder().cluster("shop").seeds(clients).build()) {
            assertThat(endpoint.uri()).hasToString("http://127.0.0.1:" + ports.get(1));
            assertThat(client.group(0).propose(new byte[] {7}).join().result()).containsExactly(7);
            assertThat(balsa("add", 2, usual, "--cluster", clients)).contains("ADDRESS_IN_USE");
        }
        assertThat(node.status().membership().members().values())
                .extracting(Member::address)
                .containsExactly(peer);
        assertThat(Peers.parse("1=" + peer.strip()).addresses().values()).containsExactly(URI.create(usual));
        assertThat(witness("1=" + peer.strip() + ",3=" + usual)).contains("nodes 1 and 3 have the same address");
        RaftHost host = host();
        assertThatThrownBy(() -> host.create(1, List.of(Member.of(1, usual), Member.of(2, peer))))
                .hasMessageContaining("nodes 1 and 2 have the same address");
        assertThat(host.groups()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("io.balsa.raft.fixtures.Spellings#invalid")
    @DisplayName("refuse the same spellings")
    void refuse(String spelling) throws IOException {
        String address = Spellings.of(spelling, Ports.free(1).get(0));
        RaftNode node = nodes.start(nodes.builder(1).member(1, "127.0.0.1:0").transport(listening("127.0.0.1:0")));
        RaftHost host = host();
        List<ThrowingCallable> entryPoints = List.of(
                () -> listening(address).bind(),
                () -> node.membership().addLearner(2, address).join(),
                () -> host.create(1, List.of(Member.of(1, address))).join(),
                () -> RaftEndpoint.builder(node).listen(address),
                () -> RaftEndpoint.builder(node).advertise(address),
                () -> RaftClient.builder()
                        .cluster("shop")
                        .seeds(address)
                        .build()
                        .close(),
                () -> Peers.parse("1=" + address));

        for (ThrowingCallable entryPoint : entryPoints) {
            assertThatThrownBy(entryPoint).hasMessageContaining("is not an address");
        }
        assertThat(balsa("status", "--cluster", address)).contains("is not an address");
        assertThat(witness("3=" + address)).contains("is not an address");
    }

    private RaftHost host() {
        return nodes.start(nodes.hostBuilder(1)
                .transport(listening("127.0.0.1:0"))
                .groups((group, builder) -> builder.stateMachine(Command::data)));
    }

    private static HttpTransport listening(String address) {
        return HttpTransport.builder().listen(address).build();
    }

    private String witness(String peers) {
        String any = "127.0.0.1:0";
        return balsa("witness", "--id", 3, "--data", directory, "--listen", any, "--http", any, "--peers", peers);
    }

    private static String balsa(Object... line) {
        return InProcess.run(BalsaMain.commandLine(), List.of(line)).err();
    }
}
