package io.balsa.raft.transport.http.inbound;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.http.Frames;
import io.balsa.raft.transport.http.RawPeer;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.wire.FrameType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("HostilePeerTest: A misbehaving client")
@Timeout(180)
@Tag("long")
class HostilePeerTest {

    private static final byte[] GOOD_FRAME =
            Frames.encoded(FrameType.ENTRIES, 1, ByteBuffer.allocate(4).putInt(0, 42));

    private final CapturedLog log = CapturedLog.ofWarnings();
    private final Server one = Server.start(1);
    private final Server two = Server.start(2);

    @BeforeEach
    void connect() {
        Server.connect(one, two);
        awaitDelivery(two, one, -1);
    }

    @AfterEach
    void closeAndCheckThatTheValidPeerWasUnaffected() {
        try (log;
                one;
                two) {
            awaitDelivery(two, one, -2);
            assertThat(two.link().connections()).isEqualTo(1);
            assertThat(two.recorder.unreachable()).isEmpty();
        }
    }

    @Test
    @DisplayName("is disconnected for a malformed frame, but its earlier frames are delivered")
    void losesItsConnectionForAMalformedFrame() throws IOException {
        try (RawPeer peer = new RawPeer(one.transport.port())) {
            peer.openStream();
            peer.sendChunk(GOOD_FRAME);
            await().until(() -> one.hasReceived(42));

            peer.sendChunk("this is not a frame, but long enough for one".getBytes(StandardCharsets.US_ASCII));

            assertThat(peer.isClosedWithoutResponse()).isTrue();
            assertThat(one.recorder.frames())
                    .filteredOn(frame -> frame.from().equals(NodeId.of(9)))
                    .hasSize(1);
            await().until(() ->
                    !log.containing("node=1 rejected the main stream of node 9").isEmpty());
        }
    }

    @Test
    @DisplayName("is disconnected for a bulk frame on the main stream")
    void losesItsConnectionForTheWrongLane() throws IOException {
        try (RawPeer peer = new RawPeer(one.transport.port())) {
            peer.openStream();

            peer.sendChunk(Frames.encoded(FrameType.BULK, 1, ByteBuffer.allocate(4)));

            assertThat(peer.isClosedWithoutResponse()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "zzz", "", "7fffffffffffffff"})
    @DisplayName("is disconnected without a response if it opens a stream without a session")
    void getsNoStreamWithoutASession(String session) throws IOException {
        try (RawPeer peer = new RawPeer(one.transport.port())) {
            peer.beginStream(session);

            assertThat(peer.isClosedWithoutResponse()).isTrue();
        }
    }

    @Test
    @DisplayName("cannot use a session twice")
    void cannotUseASessionTwice() throws IOException {
        try (RawPeer first = new RawPeer(one.transport.port());
                RawPeer second = new RawPeer(one.transport.port())) {
            String session = first.sendHello(RawPeer.hello()).session();
            first.beginStream(session);
            first.sendChunk(GOOD_FRAME);
            await().until(() -> one.hasReceived(42));

            second.beginStream(session);

            assertThat(second.isClosedWithoutResponse()).isTrue();
        }
    }

    @Test
    @DisplayName("ends its first stream by opening another")
    void hasOneStreamOfAKind() throws IOException {
        try (RawPeer first = new RawPeer(one.transport.port());
                RawPeer second = new RawPeer(one.transport.port())) {
            first.openStream();
            first.sendChunk(GOOD_FRAME);
            await().until(() -> one.hasReceived(42));

            second.openStream();

            assertThat(first.isClosedWithoutResponse()).isTrue();
        }
    }

    @Test
    @DisplayName("is disconnected if its stream stays silent")
    void losesASilentStream() throws IOException {
        try (RawPeer peer = new RawPeer(one.transport.port())) {
            peer.openStream();

            assertThat(peer.isClosedWithoutResponse()).isTrue();
        }
    }

    @Test
    @DisplayName("cannot hold server threads with incomplete requests")
    void cannotOccupyThreads() throws IOException {
        List<RawPeer> peers = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                RawPeer peer = new RawPeer(one.transport.port());
                peers.add(peer);
                peer.send("POST /raft/v1/hello HTTP/1.1\r\nHost:");
            }

            for (RawPeer peer : peers) {
                assertThat(peer.isClosedWithoutResponse()).isTrue();
            }
        } finally {
            for (RawPeer peer : peers) {
                peer.close();
            }
        }
    }

    @Test
    @DisplayName("delivers no frame by sending random bytes")
    void deliversNothingWithRandomBytes() throws IOException {
        Random random = new Random(3);
        for (int i = 0; i < 50; i++) {
            byte[] garbage = new byte[1 + random.nextInt(300)];
            random.nextBytes(garbage);
            try (RawPeer peer = new RawPeer(one.transport.port())) {
                peer.openStream();
                peer.sendChunk(garbage);
            }
        }

        assertThat(one.recorder.frames()).noneMatch(frame -> frame.from().equals(NodeId.of(9)));
    }
}
