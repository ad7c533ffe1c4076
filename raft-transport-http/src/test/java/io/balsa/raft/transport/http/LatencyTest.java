package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.wire.Hello;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nagle's algorithm combined with delayed acknowledgements would add 40 ms to every round trip. The 90th percentile
 * must stay far below that; the slowest round trips may take longer on a busy machine.
 */
@DisplayName("LatencyTest: A round trip")
@Timeout(120)
@Tag("long")
class LatencyTest {

    private static final long MAX_P90_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final NodeId ECHO = NodeId.of(2);
    private static final NodeId CALLER = NodeId.of(3);
    private static final NodeId SILENT = NodeId.of(4);

    private final Semaphore replies = new Semaphore(0);
    private final HttpTransport echo = Server.builder().listen("127.0.0.1:0").build();
    private final HttpTransport caller = Server.builder().listen("127.0.0.1:0").build();

    @BeforeEach
    void connect() {
        echo.start(new NodeIdentity("test", ECHO, 2), echoing());
        caller.start(new NodeIdentity("test", CALLER, 3), countingReplies());
        echo.members(List.of(Member.of(3, caller.address())));
        caller.members(List.of(Member.of(2, echo.address())));
        await().until(() -> {
            send(Frames.numbered(Lane.ENTRIES, 1));
            return replies.tryAcquire();
        });
    }

    @AfterEach
    void close() {
        caller.close();
        echo.close();
    }

    @ParameterizedTest(name = "of {0} bytes")
    @ValueSource(ints = {256, 16 << 10})
    @DisplayName("waits for no delayed acknowledgement")
    void hasNoDelayedAck(int bytes) throws InterruptedException {
        assertNoDelayedAck(roundTrips(Frames.sized(Lane.ENTRIES, 1, bytes), 1000));
    }

    @Test
    @DisplayName("of a hello waits for no delayed acknowledgement")
    void hasNoDelayedAckForAHello() throws IOException {
        long[] nanos = new long[200];
        try (RawPeer peer = new RawPeer(echo.port())) {
            for (int i = 0; i < nanos.length; i++) {
                long start = System.nanoTime();
                assertThat(peer.sendHello(RawPeer.helloWith(Hello.TO, "2")).status())
                        .isEqualTo(204);
                nanos[i] = System.nanoTime() - start;
            }
        }
        assertNoDelayedAck(nanos);
    }

    @Test
    @DisplayName("is not delayed by another peer that reads nothing")
    void isNotDelayedByAStalledPeer() throws Exception {
        try (SilentPeer silent = SilentPeer.afterHello(4)) {
            caller.members(List.of(Member.of(2, echo.address()), Member.of(4, "127.0.0.1:" + silent.port())));
            await().until(() -> silent.streams() == 1);
            Frame large = Frames.sized(Lane.ENTRIES, 1, 1 << 20);
            for (int i = 0; i < 50; i++) {
                caller.send(SILENT, large);
                caller.flush();
            }

            assertNoDelayedAck(roundTrips(Frames.sized(Lane.ENTRIES, 1, 256), 1000));
        }
    }

    @Test
    @DisplayName("is not delayed by a snapshot transfer")
    void isNotDelayedByASnapshot() throws InterruptedException {
        Frame chunk = Frames.sized(Lane.BULK, 1, 1 << 20);
        long[] nanos = new long[1000];
        for (int i = 0; i < nanos.length; i++) {
            if (i % 10 == 0) {
                caller.send(ECHO, chunk);
            }
            nanos[i] = roundTrips(Frames.sized(Lane.HEARTBEAT, 1, 64), 1)[0];
        }

        assertNoDelayedAck(nanos);
        assertThat(caller.links().get(0).sent().bytes()).isGreaterThan(10 << 20);
    }

    private static void assertNoDelayedAck(long[] nanos) {
        Arrays.sort(nanos);
        assertThat(nanos[nanos.length * 9 / 10]).isLessThan(MAX_P90_NANOS);
    }

    private long[] roundTrips(Frame frame, int count) throws InterruptedException {
        long[] nanos = new long[count];
        for (int i = 0; i < count; i++) {
            replies.drainPermits();
            long start = System.nanoTime();
            send(frame);
            assertThat(replies.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
            nanos[i] = System.nanoTime() - start;
        }
        return nanos;
    }

    private void send(Frame frame) {
        caller.send(ECHO, frame);
        caller.flush();
    }

    /** Echoes every frame except snapshot chunks. */
    private Transport.Receiver echoing() {
        return new Transport.Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                if (payload.remaining() < 1 << 20) {
                    echo.send(from, new Frame(group, Lane.ENTRIES, List.of(payload)));
                    echo.flush();
                }
            }

            @Override
            public void onUnreachable(NodeId peer) {}
        };
    }

    private Transport.Receiver countingReplies() {
        return new Transport.Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                replies.release();
            }

            @Override
            public void onUnreachable(NodeId peer) {}
        };
    }
}
