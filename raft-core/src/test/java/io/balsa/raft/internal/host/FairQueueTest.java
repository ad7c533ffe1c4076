package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class FairQueueTest {

    private int added;

    @Test
    @DisplayName("a small frame overtakes other groups' backlogs, but not its own group's")
    void overtakes() {
        FairQueue queue = new FairQueue(100_000);
        queue.add(frame(1, 10_000));
        queue.add(frame(1, 10_000));
        queue.add(frame(1, 300));
        queue.add(frame(2, 300));

        assertThat(drain(queue)).extracting(FairQueueTest::numberOf).containsExactly(3, 0, 1, 2);
    }

    @Test
    @DisplayName("one oversized frame waits beyond the limit, and takes no other frame's place")
    void oversizedFrame() {
        FairQueue queue = new FairQueue(10_000, 10_000);
        queue.add(frame(1, 50_000));
        queue.add(frame(2, 5000));
        queue.add(frame(3, 60_000));

        assertThat(drain(queue)).extracting(FairQueueTest::numberOf).containsExactly(1, 0);
    }

    @Test
    @DisplayName("a large frame leaves after its own size in another group's endless small ones")
    void largeFrameIsNotStarved() {
        FairQueue queue = new FairQueue(100_000);
        queue.add(frame(1, 10_500));
        List<Integer> groups = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            queue.add(frame(2, 1000));
            groups.add(queue.remove().group());
        }

        assertThat(groups.indexOf(1)).isEqualTo(10);
    }

    @Test
    @DisplayName("overflow drops the newest frames of the busiest group, which is not charged for them")
    void overflow() {
        FairQueue queue = new FairQueue(3000);
        for (int i = 0; i < 10; i++) {
            queue.add(frame(1, 1000));
        }
        queue.add(frame(2, 1000));
        assertThat(numberOf(queue.remove())).isZero();
        assertThat(numberOf(queue.remove())).isEqualTo(10);

        queue.add(frame(1, 400));
        queue.add(frame(2, 1500));

        assertThat(drain(queue)).extracting(FairQueueTest::numberOf).containsExactly(1, 11, 12);
    }

    @Test
    @DisplayName("a frame above the limit fits into an empty queue")
    void oversized() {
        FairQueue queue = new FairQueue(1000);

        queue.add(frame(1, 5000));

        assertThat(drain(queue)).hasSize(1);
    }

    @Test
    @DisplayName("random traffic keeps each group's order, and loses frames only by overflow")
    void keepsOrder() {
        for (long limit : new long[] {5000, Long.MAX_VALUE}) {
            SplittableRandom random = new SplittableRandom(1);
            FairQueue queue = new FairQueue(limit);
            List<Frame> sent = new ArrayList<>();
            added = 0;

            while (added < 5000) {
                queue.add(frame(random.nextInt(4), 300 * random.nextInt(1, 4)));
                while (!queue.isEmpty() && random.nextBoolean()) {
                    sent.add(queue.remove());
                }
            }
            sent.addAll(drain(queue));

            assertThat(sent.size() == added).isEqualTo(limit == Long.MAX_VALUE);
            for (int group : List.of(0, 1, 2, 3)) {
                assertThat(sent.stream().filter(frame -> frame.group() == group).map(FairQueueTest::numberOf))
                        .isNotEmpty()
                        .isSorted();
            }
        }
    }

    private Frame frame(int group, int cost) {
        ByteBuffer payload =
                ByteBuffer.allocate(cost - FairQueue.OVERHEAD_BYTES).putInt(0, added++);
        return new Frame(group, Lane.ENTRIES, List.of(payload));
    }

    private static int numberOf(Frame frame) {
        return frame.parts().get(0).getInt(0);
    }

    private static List<Frame> drain(FairQueue queue) {
        List<Frame> frames = new ArrayList<>();
        while (!queue.isEmpty()) {
            frames.add(queue.remove());
        }
        return frames;
    }
}
