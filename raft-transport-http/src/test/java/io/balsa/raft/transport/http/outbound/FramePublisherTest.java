package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.RecordingSubscriber;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.Frames;
import io.balsa.raft.transport.http.wire.FrameReader;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("FramePublisherTest: The body of a stream")
class FramePublisherTest {

    private final FrameQueue queue = new FrameQueue(Map.of(Lane.URGENT, 1 << 20, Lane.ENTRIES, 4 << 20));
    private final Queue<Runnable> executorTasks = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final RecordingSubscriber<ByteBuffer> client = new RecordingSubscriber<>();
    private final FramePublisher publisher = publisher(/* encrypted= */ false);

    /** The number at the start of each published frame. */
    private List<Integer> numbers() throws IOException {
        return payloads().stream().map(bytes -> ByteBuffer.wrap(bytes).getInt()).toList();
    }

    private List<byte[]> payloads() throws IOException {
        ByteArrayOutputStream wire = new ByteArrayOutputStream();
        for (ByteBuffer buffer : client.items()) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            wire.write(bytes);
        }
        FrameReader reader = new FrameReader(new ByteArrayInputStream(wire.toByteArray()), 1 << 20);
        List<byte[]> payloads = new ArrayList<>();
        for (WireFrame next = reader.next(); next != null; next = reader.next()) {
            payloads.add(next.payload());
        }
        return payloads;
    }

    private FramePublisher publisher(boolean encrypted) {
        SendBuffers buffers = new SendBuffers(encrypted);
        return new FramePublisher(
                queue, buffers, new LinkCounters(), executorTasks::add, new FramePublisher.Listener() {
                    @Override
                    public void onOpen() {
                        events.add("open");
                    }

                    @Override
                    public void onClosed() {
                        events.add("closed");
                    }
                });
    }

    @BeforeEach
    void subscribe() {
        publisher.subscribe(client);
    }

    @Test
    @DisplayName("sends urgent frames ahead of queued ones")
    void urgentFramesOvertake() throws IOException {
        queue.offer(Frames.numbered(Lane.ENTRIES, 1));
        queue.offer(Frames.numbered(Lane.ENTRIES, 2));
        queue.offer(Frames.numbered(Lane.URGENT, 3));

        publisher.request(1);

        assertThat(client.items()).hasSize(1);
        assertThat(numbers()).containsExactly(3, 1, 2);
    }

    @Test
    @DisplayName("sends queued frames only on demand")
    void waitsForDemand() throws IOException {
        queue.offer(Frames.numbered(Lane.ENTRIES, 1));
        publisher.flush();
        assertThat(client.items()).isEmpty();

        publisher.request(1);

        assertThat(numbers()).containsExactly(1);
    }

    @Test
    @DisplayName("writes a small backlog on the flushing thread")
    void flushesOnTheCallingThread() throws IOException {
        publisher.request(1);
        queue.offer(Frames.numbered(Lane.ENTRIES, 1));

        publisher.flush();

        assertThat(numbers()).containsExactly(1);
        assertThat(executorTasks).isEmpty();
    }

    @Test
    @DisplayName("writes two buffers of at most 64 KiB, and leaves the rest to the executor")
    void leavesALargeBacklogToTheExecutor() throws IOException {
        publisher.request(100);
        queue.offer(Frames.sized(Lane.ENTRIES, 1, 1 << 20));
        queue.offer(Frames.sized(Lane.ENTRIES, 2, 100));

        publisher.flush();
        assertThat(client.items()).hasSize(2);
        executorTasks.remove().run();

        assertThat(numbers()).containsExactly(1, 2);
        assertThat(client.items()).allMatch(buffer -> buffer.remaining() <= SendBuffers.MAX_BYTES);
    }

    @Test
    @DisplayName("ends after the current frame, and leaves the queue for the next stream")
    void endsAfterTheCurrentFrame() throws IOException {
        publisher.request(1);
        queue.offer(Frames.sized(Lane.ENTRIES, 1, 2 * SendBuffers.MAX_BYTES));
        queue.offer(Frames.numbered(Lane.ENTRIES, 2));
        publisher.flush();

        publisher.endAfterCurrentFrame();
        publisher.request(100);

        assertThat(numbers()).containsExactly(1);
        assertThat(queue.bytes()).isEqualTo(4 + WireFrame.OVERHEAD_BYTES);
    }

    @Test
    @DisplayName("alternates between two buffers if the client consumes them")
    void reusesBuffers() {
        assertThat(distinctBuffersForTenFrames(publisher)).isEqualTo(2);
    }

    @Test
    @DisplayName("reuses no buffer with TLS, because the client then accesses a buffer again after consuming it")
    void reusesNoBufferWithTls() {
        FramePublisher encrypted = publisher(true);
        encrypted.subscribe(client);

        assertThat(distinctBuffersForTenFrames(encrypted)).isEqualTo(10);
    }

    @Test
    @DisplayName("sends the middle of a large frame from the frame's own bytes with TLS")
    void sendsViewsWithTls() {
        FramePublisher encrypted = publisher(true);
        encrypted.subscribe(client);
        byte[] payload = new byte[1 << 20];
        queue.offer(new Frame(0, Lane.ENTRIES, List.of(ByteBuffer.wrap(payload))));

        encrypted.request(100);
        Arrays.fill(payload, (byte) 7); // a copy would keep its zeros

        assertThat(client.items().subList(1, client.items().size() - 1))
                .hasSize(15)
                .allMatch(buffer -> buffer.get(0) == 7);
    }

    @Test
    @DisplayName("sends frames whole with TLS, wherever their parts end within a buffer")
    @Tag("long")
    void sendsAnyPartsWithTls() throws IOException {
        FramePublisher encrypted = publisher(true);
        encrypted.subscribe(client);
        Random random = new Random(1);
        List<byte[]> sent = new ArrayList<>();

        for (int shortBy = -4; shortBy < 32; shortBy++) {
            int buffer = SendBuffers.MAX_ENCRYPTED_BYTES;
            byte[] payload = new byte[3 * buffer - shortBy];
            random.nextBytes(payload);
            ByteBuffer all = ByteBuffer.wrap(payload).asReadOnlyBuffer();
            for (int cut : List.of(0, buffer - shortBy, 2 * buffer - shortBy, payload.length)) {
                sent.add(payload);
                queue.offer(new Frame(
                        0,
                        Lane.ENTRIES,
                        List.of(all.duplicate().limit(cut), all.duplicate().position(cut))));
                encrypted.request(100);
            }
        }

        assertThat(payloads()).containsExactlyElementsOf(sent);
    }

    /** Sends ten frames, consuming each before the next, and returns the number of distinct buffers. */
    private int distinctBuffersForTenFrames(FramePublisher sending) {
        for (int i = 0; i < 10; i++) {
            queue.offer(Frames.numbered(Lane.ENTRIES, i));
            sending.request(1);
            ByteBuffer newest = client.items().get(i);
            newest.position(newest.limit());
        }
        Set<ByteBuffer> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        distinct.addAll(client.items());
        return distinct.size();
    }

    @Test
    @DisplayName("never overwrites a buffer that the client has not consumed")
    void leavesUnsentBuffersAlone() throws IOException {
        for (int i = 0; i < 10; i++) {
            queue.offer(Frames.numbered(Lane.ENTRIES, i));
            publisher.request(1);
        }

        assertThat(numbers()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    }

    @Test
    @DisplayName("never writes on an interrupted thread, which would close the connection")
    void neverWritesOnAnInterruptedThread() throws IOException {
        publisher.request(1);
        queue.offer(Frames.numbered(Lane.ENTRIES, 1));

        Thread.currentThread().interrupt();
        publisher.flush();
        assertThat(Thread.interrupted()).isTrue();

        assertThat(client.items()).isEmpty();
        executorTasks.remove().run();
        assertThat(numbers()).containsExactly(1);
    }

    @Test
    @DisplayName("sends only the newest keep-alive, ahead of all frames")
    void sendsTheNewestKeepAliveFirst() throws IOException {
        queue.offer(Frames.numbered(Lane.URGENT, 1));
        publisher.keepAlive(ByteBuffer.allocate(8).putInt(0, 8));
        publisher.keepAlive(ByteBuffer.allocate(8).putInt(0, 9));

        publisher.request(1);

        assertThat(numbers()).containsExactly(9, 1);
    }

    @Test
    @DisplayName("rejects a second subscriber")
    void refusesASecondSubscriber() {
        RecordingSubscriber<ByteBuffer> second = new RecordingSubscriber<>();

        publisher.subscribe(second);

        assertThat(second.errors).singleElement().isInstanceOf(IllegalStateException.class);
        assertThat(events).containsExactly("open");
    }

    @Test
    @DisplayName("ends when the client cancels")
    void endsWhenCancelled() {
        publisher.request(1);
        publisher.cancel();
        queue.offer(Frames.numbered(Lane.ENTRIES, 1));
        publisher.flush();

        assertThat(client.items()).isEmpty();
        assertThat(events).containsExactly("open", "closed");
    }
}
