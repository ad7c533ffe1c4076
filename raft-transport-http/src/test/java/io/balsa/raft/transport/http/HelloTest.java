package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.http.RawPeer.Response;
import io.balsa.raft.transport.http.wire.FrameType;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("HelloTest: A hello")
class HelloTest {

    @AutoClose
    private final Server server = Server.start(1);

    @Test
    @DisplayName("is answered with the node's identity and a session")
    void isAccepted() throws IOException {
        try (RawPeer peer = new RawPeer(server.transport.port())) {
            Response response = peer.sendHello(RawPeer.hello());

            assertThat(response.status()).isEqualTo(204);
            assertThat(response.headers())
                    .containsEntry(Hello.NODE, "1")
                    .containsEntry(Hello.STORE, "1")
                    .containsEntry(Hello.PROTOCOL, "1")
                    .containsKey(Hello.SESSION);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "raft-cluster, other, 409, 'this server belongs to cluster ''test'', not ''other'''",
        "raft-to, 2, 409, 'this server is node 1, not node 2'",
        "raft-from, 1, 409, 'this server itself is node 1; node ids must be unique'",
        "raft-protocol, 3-4, 426, 'this server supports protocol versions 1-2, not 3-4'",
        "raft-session, abc, 409, 'this session has no active stream'",
        "origin, http://test, 403, 'the request has an Origin header, so it comes from a web page and not from a node'",
        "origin, null, 403, 'the request has an Origin header, so it comes from a web page and not from a node'",
        "raft-cluster, 'a b', 400, 'the header ''raft-cluster'' is malformed'",
        "raft-from, 0, 400, 'the header ''raft-from'' is malformed'",
        "raft-store, xyz, 400, 'the header ''raft-store'' is malformed'",
        "raft-protocol, 3-2, 400, 'the header ''raft-protocol'' is malformed'",
        "raft-protocol, 99999999999-2, 400, 'the header ''raft-protocol'' is malformed'",
        "raft-stream, x, 400, 'the header ''raft-stream'' is malformed'"
    })
    @DisplayName("that is invalid is refused with a reason and no body")
    void isRefused(String header, String value, int status, String reason) throws IOException {
        try (RawPeer peer = new RawPeer(server.transport.port())) {
            Response response = peer.sendHello(RawPeer.helloWith(header, value));

            assertThat(response.status()).isEqualTo(status);
            assertThat(response.headers())
                    .containsEntry(Hello.REASON, reason)
                    .containsEntry("content-length", "0")
                    .doesNotContainKey(Hello.SESSION);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {Hello.CLUSTER, Hello.FROM, Hello.STORE, Hello.PROTOCOL, Hello.TO, Hello.STREAM, Hello.INCARNATION
            })
    @DisplayName("that lacks a header is refused with the header's name")
    void isRefusedIfIncomplete(String header) throws IOException {
        Map<String, String> headers = RawPeer.hello();
        headers.remove(header);

        try (RawPeer peer = new RawPeer(server.transport.port())) {
            Response response = peer.sendHello(headers);

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.headers()).containsEntry(Hello.REASON, "the header '" + header + "' is missing");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead", "beef"})
    @DisplayName("from a second process with the same id is refused while the first is active, whatever its store")
    void refusesADuplicateProcess(String store) throws IOException {
        try (RawPeer first = new RawPeer(server.transport.port());
                RawPeer second = new RawPeer(server.transport.port())) {
            first.openStream();
            first.sendChunk(Frames.encoded(FrameType.ENTRIES, 1, ByteBuffer.allocate(4)));
            await().until(() -> server.hasReceived(0));
            first.sendChunk(Frames.encoded(FrameType.KEEP_ALIVE, 0, new KeepAlive(1, List.of()).encode()));
            Map<String, String> hello = RawPeer.helloWith(Hello.STORE, store);
            hello.put(Hello.INCARNATION, "2");

            Response response = second.sendHello(hello);

            assertThat(response.status()).isEqualTo(409);
            assertThat(response.headers().get(Hello.REASON))
                    .contains("another process with the id 9 is already connected");
        }
    }

    @Test
    @DisplayName("from a node with a new store is accepted, and logged once")
    @Tag("long")
    void acceptsANodeThatLostItsStore() throws IOException {
        try (RawPeer first = new RawPeer(server.transport.port())) {
            assertThat(first.sendHello(RawPeer.hello()).status()).isEqualTo(204);
        }

        try (CapturedLog log = CapturedLog.ofWarnings();
                RawPeer wiped = new RawPeer(server.transport.port());
                RawPeer again = new RawPeer(server.transport.port())) {
            assertThat(wiped.sendHello(RawPeer.helloWith(Hello.STORE, "dead")).status())
                    .isEqualTo(204);
            assertThat(again.sendHello(RawPeer.helloWith(Hello.STORE, "dead")).status())
                    .isEqualTo(204);

            assertThat(log.containing("reconnected with a different store")).hasSize(1);
        }
    }

    @Test
    @DisplayName("that is refused repeatedly is logged once on each side, and the peer is unreachable")
    void logsARepeatedRefusalOnce() {
        try (CapturedLog log = CapturedLog.ofWarnings();
                HttpTransport foreign = Server.builder().listen("127.0.0.1:0").build()) {
            Recorder foreignRecorder = new Recorder();
            foreign.start(new NodeIdentity("other", NodeId.of(2), 5), foreignRecorder);
            foreign.members(List.of(new Member(server.id, server.transport.address())));

            await().until(() -> foreignRecorder.unreachable().size() >= 3);

            assertThat(log.containing("node=1 rejected a peer claiming to be other/n2/5"))
                    .hasSize(1);
            assertThat(log.containing("node=2 cannot send to node 1"))
                    .singleElement()
                    .asString()
                    .contains("the peer rejected this node: this server belongs to cluster 'test', not 'other'");
        }
    }

    @Test
    @DisplayName("is refused if another node has the address")
    void isRefusedByAnotherNode() {
        try (CapturedLog log = CapturedLog.ofWarnings();
                Server other = Server.start(2)) {
            other.setPeers(Member.of(3, server.transport.address()));

            await().until(() -> other.recorder.unreachable().size() >= 2);

            assertThat(log.containing("the peer rejected this node: this server is node 1, not node 3"))
                    .hasSize(1);
            assertThat(other.link().connected()).isFalse();
        }
    }

    @Test
    @DisplayName("selects the highest protocol version that both nodes support")
    void choosesAVersion() throws IOException {
        try (Server newer = Server.start(2, settings -> settings.protocols(1, 3));
                RawPeer peer = new RawPeer(newer.transport.port())) {
            Server.connectAndExchangeFrames(server, newer);

            Map<String, String> hello = RawPeer.helloWith(Hello.PROTOCOL, "1-2");
            hello.put(Hello.TO, "2");
            assertThat(peer.sendHello(hello).headers()).containsEntry(Hello.PROTOCOL, "2");
        }
    }

    @Test
    @DisplayName("is refused with a reason if the nodes share no protocol version")
    void needsACommonVersion() {
        try (CapturedLog log = CapturedLog.ofWarnings();
                Server newer = Server.start(2, settings -> settings.protocols(3, 4))) {
            newer.setPeers(server.member());

            await().until(() -> newer.recorder.unreachable().size() >= 2);

            assertThat(log.containing(
                            "the peer rejected this node: this server supports protocol versions 1-2, not 3-4"))
                    .hasSize(1);
        }
    }
}
