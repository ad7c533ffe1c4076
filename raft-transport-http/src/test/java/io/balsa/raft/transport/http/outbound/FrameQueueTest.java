package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.Frames;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("FrameQueueTest: A frame queue")
class FrameQueueTest {

    private static final int THREADS = 4;
    private static final int FRAMES_EACH = 300;
    private static final int FRAME_BYTES = 4 << 20;
    private static final int MAX_BYTES = 64 << 20;

    private final ByteBuffer body = ByteBuffer.allocate(FRAME_BYTES); // shared by all frames

    /** More than 4 GiB pass through the lane, so its byte offsets wrap around. */
    @Test
    @DisplayName("loses no frame, keeps each producer's order and stays within its capacity under concurrent use")
    @Tag("long")
    void keepsOrderAndBound() throws Exception {
        FrameQueue queue = new FrameQueue(Map.of(Lane.ENTRIES, MAX_BYTES));
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> offering = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                int group = thread;
                offering.add(threads.submit(() -> offerAll(queue, group)));
            }
            int[] next = new int[THREADS];
            for (int taken = 0; taken < THREADS * FRAMES_EACH; ) {
                assertThat(queue.bytes()).isBetween(0L, (long) MAX_BYTES);
                Frame frame = poll(queue);
                if (frame != null) {
                    assertThat(frame.parts().get(0).getInt(0)).isEqualTo(next[frame.group()]++);
                    taken++;
                }
            }
            for (Future<?> each : offering) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(queue.bytes()).isZero();
        assertThat(poll(queue)).isNull();
    }

    @Test
    @DisplayName("refuses frames while their lane is full")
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
    @DisplayName("keeps only the newest heartbeat of each group, ahead of all other frames")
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

    private void offerAll(FrameQueue queue, int group) {
        for (int number = 0; number < FRAMES_EACH; number++) {
            ByteBuffer head = ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
            Frame frame = new Frame(group, Lane.ENTRIES, List.of(head, body));
            while (!queue.offer(frame)) {
                Thread.onSpinWait(); // the lane is full
            }
        }
    }

    private static @Nullable Frame poll(FrameQueue queue) {
        synchronized (queue) {
            return queue.poll();
        }
    }
}
