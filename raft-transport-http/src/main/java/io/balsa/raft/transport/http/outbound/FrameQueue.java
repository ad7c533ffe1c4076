package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The send queue of one stream. More urgent lanes are polled first. Each lane is FIFO and bounded in bytes, except the
 * heartbeat lane, which keeps only the newest frame of each group.
 *
 * <p>Any thread may offer, without blocking. The polling thread must hold the queue's monitor.
 */
final class FrameQueue {

    private interface LaneQueue {

        boolean offer(Frame frame);

        @Nullable
        Frame poll();

        int bytes();
    }

    /**
     * A FIFO lane. Producers push onto a lock-free stack; the consumer takes the whole stack and reverses it.
     *
     * <p>Contended writes are expensive, so producers write only the top of the stack. Instead of updating a shared
     * byte counter, each node holds its end offset among all bytes ever offered, like a TCP sequence number. The lane's
     * size is the difference of two offsets, which stays correct when they wrap around.
     */
    private static final class FifoLane implements LaneQueue {

        private static final class Node {
            private final @Nullable Frame frame; // null in the sentinel at the bottom of the stack
            private int end;
            private @Nullable Node next; // the older node while on the stack, the newer one in a batch

            Node(@Nullable Frame frame, int end) {
                this.frame = frame;
                this.end = end;
            }
        }

        /**
         * A reversed stack. Each batch is a new object, so that polling updates an object in the young generation.
         * Storing a new node in the long-lived queue would cost a GC write barrier each time.
         */
        private static final class Batch {
            private @Nullable Node oldest;
        }

        private final int maxBytes;
        private final AtomicReference<Node> stack = new AtomicReference<>(new Node(null, 0));
        private final AtomicInteger polledEnd = new AtomicInteger(); // written only by the consumer
        private Batch batch = new Batch();

        FifoLane(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public boolean offer(Frame frame) {
            int bytes = sizeOf(frame);
            Node node = new Node(frame, 0);
            Node top;
            do {
                top = top();
                // polledEnd is read after the top. If the top has changed since, "queued" is too low, but the CAS
                // fails.
                int queued = top.end - polledEnd.get();
                if (queued > maxBytes - bytes) {
                    return false;
                }
                node.end = top.end + bytes;
                node.next = top;
            } while (!stack.compareAndSet(top, node));
            return true;
        }

        @Override
        @Nullable
        public Frame poll() {
            Node node = batch.oldest;
            if (node == null) {
                if (top().frame == null) {
                    return null;
                }
                batch = takeReversed();
                node = Objects.requireNonNull(batch.oldest, "oldest");
            }
            batch.oldest = node.next;
            polledEnd.setRelease(node.end);
            return node.frame;
        }

        private Node top() {
            return Objects.requireNonNull(stack.get(), "the stack lost its sentinel");
        }

        private Batch takeReversed() {
            Node top;
            do {
                top = top();
            } while (!stack.compareAndSet(top, new Node(null, top.end)));
            Batch result = new Batch();
            for (Node node = top; node != null && node.frame != null; ) {
                Node below = node.next;
                node.next = result.oldest;
                result.oldest = node;
                node = below;
            }
            return result;
        }

        @Override
        public int bytes() {
            int end = polledEnd.get(); // read first, so that the difference is never negative
            return top().end - end;
        }
    }

    private static final class HeartbeatLane implements LaneQueue {
        private final Map<Integer, Frame> newest = new ConcurrentHashMap<>();
        private final AtomicInteger bytes = new AtomicInteger();

        @Override
        public boolean offer(Frame frame) {
            bytes.addAndGet(sizeOf(frame));
            Frame before = newest.put(frame.group(), frame);
            if (before != null) {
                bytes.addAndGet(-sizeOf(before));
            }
            return true;
        }

        @Override
        @Nullable
        public Frame poll() {
            if (bytes.get() == 0) {
                return null;
            }
            Iterator<Integer> groups = newest.keySet().iterator();
            Frame frame = groups.hasNext() ? newest.remove(groups.next()) : null;
            if (frame != null) {
                bytes.addAndGet(-sizeOf(frame));
            }
            return frame;
        }

        @Override
        public int bytes() {
            int counted = bytes.get(); // a frame is counted before it is in the map
            return counted == 0 || !newest.keySet().iterator().hasNext() ? 0 : counted;
        }
    }

    private final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);
    private final LaneQueue[] byUrgency;

    /** Creates a queue that has only the given lanes. */
    FrameQueue(Map<Lane, Integer> maxBytesByLane) {
        maxBytesByLane.forEach((lane, maxBytes) ->
                lanes.put(lane, lane == Lane.HEARTBEAT ? new HeartbeatLane() : new FifoLane(maxBytes)));
        byUrgency = lanes.values().toArray(LaneQueue[]::new);
    }

    /** Appends a frame to its lane; returns false if the lane is full. */
    boolean offer(Frame frame) {
        return queueOf(frame.lane()).offer(frame);
    }

    /** Like {@link #bytes()}, for one lane. */
    long bytes(Lane lane) {
        return queueOf(lane).bytes();
    }

    private LaneQueue queueOf(Lane lane) {
        LaneQueue queued = lanes.get(lane);
        if (queued == null) {
            throw new IllegalArgumentException("this stream has no lane " + lane);
        }
        return queued;
    }

    /** Removes the oldest frame of the most urgent non-empty lane, if any. The caller holds this queue's monitor. */
    @Nullable
    Frame poll() {
        assert Thread.holdsLock(this) : "the caller must hold the queue's monitor";
        for (LaneQueue lane : byUrgency) {
            Frame frame = lane.poll();
            if (frame != null) {
                return frame;
            }
        }
        return null;
    }

    /** An upper bound on the wire size of the queued frames; 0 if and only if there is nothing to poll. */
    long bytes() {
        long sum = 0;
        for (LaneQueue lane : byUrgency) {
            sum += lane.bytes();
        }
        return sum;
    }

    /** Discards all queued frames and returns their number. */
    synchronized int clear() {
        int count = 0;
        while (poll() != null) {
            count++;
        }
        return count;
    }

    private static int sizeOf(Frame frame) {
        return frame.sizeBytes() + WireFrame.OVERHEAD_BYTES;
    }
}
