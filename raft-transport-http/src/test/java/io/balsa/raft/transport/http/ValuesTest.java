package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("The small parts of the transport")
class ValuesTest {

    @Nested
    @DisplayName("An address")
    class AddressTest {

        @ParameterizedTest
        @CsvSource({
            "127.0.0.1:7001, 127.0.0.1:7001",
            "http://a.example:1, a.example:1",
            "http://a.example:1/, a.example:1",
            "https://a.example:1, a.example:1",
            "[::1]:65535, [::1]:65535",
            "localhost:0, localhost:0"
        })
        @DisplayName("may be written so")
        void isParsed(String text, String expected) {
            assertThat(Address.parse(text)).hasToString(expected);
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "",
                    "host",
                    "host:",
                    ":7001",
                    "host:65536",
                    "host:-1",
                    "ftp://host:1",
                    "http://user@host:1",
                    "host:1/path",
                    "host:1?q",
                    "host:1#f",
                    "ho st:1",
                    "http://",
                    "::1:7001"
                })
        @DisplayName("may not be written so")
        void isRefused(String text) {
            assertThatThrownBy(() -> Address.parse(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'" + text + "' is not an address");
        }
    }

    @Test
    @DisplayName("Of two ranges of versions the highest common one is chosen")
    void choosesTheHighestCommonVersion() {
        assertThat(new ProtocolRange(1, 3).highestCommon(new ProtocolRange(2, 5))).contains(3);
        assertThat(new ProtocolRange(1, 1).highestCommon(new ProtocolRange(1, 1))).contains(1);
        assertThat(new ProtocolRange(1, 1).highestCommon(new ProtocolRange(2, 3))).isEmpty();
        assertThat(new ProtocolRange(4, 5).highestCommon(new ProtocolRange(2, 3))).isEmpty();
    }

    @Test
    @DisplayName("The wait before a dial is a random part of a bound that doubles up to a limit")
    void backsOff() {
        RandomGenerator highest = new RandomGenerator() {
            @Override
            public long nextLong() {
                throw new AssertionError("only bounded numbers are asked for");
            }

            @Override
            public long nextLong(long bound) {
                return bound - 1;
            }
        };
        Backoff backoff =
                new Backoff(new HttpTransportOptions.Reconnect(Duration.ofNanos(50), Duration.ofNanos(180)), highest);

        assertThat(new long[] {backoff.nextNanos(), backoff.nextNanos(), backoff.nextNanos(), backoff.nextNanos()})
                .containsExactly(50, 100, 180, 180);
        backoff.reset();
        assertThat(backoff.nextNanos()).isEqualTo(50);
    }

    @Test
    @DisplayName("The wait before a dial is never nothing")
    void waitsAtLeastANanosecond() {
        Backoff backoff = new Backoff(
                new HttpTransportOptions.Reconnect(Duration.ofNanos(1), Duration.ofNanos(2)), new SplittableRandom(1));

        assertThat(backoff.nextNanos()).isEqualTo(1);
    }

    @Test
    @DisplayName("A queue refuses what is beyond the bound of its lane, and has room again afterwards")
    void boundsALane() {
        int frameBytes = 100 + WireFrame.OVERHEAD_BYTES;
        FrameQueue queue = new FrameQueue(Map.of(Lane.URGENT, frameBytes, Lane.ENTRIES, 2 * frameBytes));
        Frame entries = Frames.sized(Lane.ENTRIES, 1, 100);

        assertThat(queue.offer(entries)).isTrue();
        assertThat(queue.offer(entries)).isTrue();
        assertThat(queue.offer(entries)).isFalse();
        assertThat(queue.offer(Frames.sized(Lane.URGENT, 1, 100))).isTrue();
        assertThat(queue.bytes()).isEqualTo(3L * frameBytes);

        assertThat(poll(queue)).extracting(Frame::lane).isEqualTo(Lane.URGENT);
        assertThat(poll(queue)).isEqualTo(entries);
        assertThat(queue.offer(entries)).isTrue();
        assertThat(queue.clear()).isEqualTo(2);
        assertThat(queue.bytes()).isZero();
    }

    @Test
    @DisplayName("Of the heartbeats of a group only the newest waits, before everything else")
    void keepsTheNewestHeartbeat() {
        FrameQueue queue = new FrameQueue(Map.of(Lane.HEARTBEAT, 10_000, Lane.URGENT, 10_000));
        Frame urgent = Frames.numbered(Lane.URGENT, 7);
        ByteBuffer payload = ByteBuffer.allocate(4);
        Frame otherGroup = new Frame(2, Lane.HEARTBEAT, List.of(payload));
        queue.offer(urgent);
        queue.offer(otherGroup);
        for (int number = 0; number < 1000; number++) {
            assertThat(queue.offer(Frames.numbered(Lane.HEARTBEAT, number))).isTrue();
        }

        assertThat(queue.bytes()).isEqualTo(3 * (4 + WireFrame.OVERHEAD_BYTES));
        List<Frame> heartbeats = new ArrayList<>();
        for (Frame next = poll(queue); next != null && next.lane() == Lane.HEARTBEAT; next = poll(queue)) {
            heartbeats.add(next);
        }
        assertThat(heartbeats).containsExactlyInAnyOrder(otherGroup, Frames.numbered(Lane.HEARTBEAT, 999));
        assertThat(queue.bytes()).isZero();
    }

    private static @Nullable Frame poll(FrameQueue queue) {
        synchronized (queue) {
            return queue.poll();
        }
    }

    @Test
    @DisplayName("A keep-alive is read as it was written, and nothing else is one")
    void readsKeepAlives() throws FrameException {
        KeepAlive keepAlive = new KeepAlive(5, List.of(new KeepAlive.Ack(1, 2, 3), new KeepAlive.Ack(-4, 5, 6)));

        assertThat(KeepAlive.decode(keepAlive.encode())).isEqualTo(keepAlive);
        for (int length : new int[] {0, 7, 9, 24, 57}) {
            assertThatThrownBy(() -> KeepAlive.decode(ByteBuffer.allocate(length)))
                    .isInstanceOf(FrameException.class);
        }
    }

    @Test
    @DisplayName("What was said last about a subject is no news")
    void reportsOnlyChanges() {
        LogDeduplicator logged = new LogDeduplicator();

        assertThat(logged.hasChanged("n1", "down")).isTrue();
        assertThat(logged.hasChanged("n1", "down")).isFalse();
        assertThat(logged.hasChanged("n2", "down")).isTrue();
        assertThat(logged.hasChanged("n1", "up")).isTrue();
        logged.forget("n1");
        assertThat(logged.hasChanged("n1", "up")).isTrue();
    }
}
