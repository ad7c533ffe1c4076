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
 * The frames that wait for one stream: in order within a lane, those of a more urgent lane first, each lane bounded in
 * bytes; save that of heartbeats only the newest of each group waits.
 *
 * <p>Any number of threads may offer, and never wait. Whoever polls holds the queue's monitor, for as many frames as it needs at
 * once.
 */
final class FrameQueue {

    /** What waits in a lane. */
    private interface LaneQueue {

        boolean offer(Frame frame);

        @Nullable
        Frame poll();

        /** See {@link FrameQueue#bytes}. */
        int bytes();
    }

    /**
     * Whoever offers puts a frame on top of a pile; whoever polls takes the whole pile, and turns it over.
     *
     * <p>What several threads write to is dear, so the pile is all that they do. Bytes are counted as TCP does, by their place in
     * the stream of all that was ever offered: the top of the pile knows where that ends. Places wrap around, differences do not.
     */
    private static final class InOrder implements LaneQueue {

        private static final class Node {
            private final @Nullable Frame frame; // null at the bottom of the pile
            private int end;
            private @Nullable Node next; // the one before while it is on the pile, later the one after

            Node(@Nullable Frame frame, int end) {
                this.frame = frame;
                this.end = end;
            }
        }

        /**
         * A pile that was turned over. It has an object of its own, which is young as its nodes are: to refer to them from an
         * old object costs a memory barrier each time, by the rules of the collector.
         */
        private static final class Batch {
            private @Nullable Node oldest;
        }

        private final int maxBytes;
        private final AtomicReference<Node> stack = new AtomicReference<>(new Node(null, 0));
        private final AtomicInteger polledEnd = new AtomicInteger(); // written by whoever polls
        private Batch batch = new Batch();

        InOrder(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public boolean offer(Frame frame) {
            int bytes = sizeOf(frame);
            Node node = new Node(frame, 0);
            Node top;
            do {
                top = top();
                // Read after the top: if that is the top still, this is how much there is; if not, there is more.
                int waiting = top.end - polledEnd.get();
                if (waiting > maxBytes - bytes) {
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
            int end = polledEnd.get(); // first, for it never overtakes the other
            return top().end - end;
        }
    }

    private static final class NewestOfEachGroup implements LaneQueue {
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
            int counted = bytes.get(); // before it can be polled
            return counted == 0 || !newest.keySet().iterator().hasNext() ? 0 : counted;
        }
    }

    private final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);
    private final LaneQueue[] byUrgency;

    /** A queue with these lanes only. */
    FrameQueue(Map<Lane, Integer> maxBytesByLane) {
        maxBytesByLane.forEach((lane, maxBytes) ->
                lanes.put(lane, lane == Lane.HEARTBEAT ? new NewestOfEachGroup() : new InOrder(maxBytes)));
        byUrgency = lanes.values().toArray(LaneQueue[]::new);
    }

    /** Puts a frame at the end of its lane, or tells that there is no room. */
    boolean offer(Frame frame) {
        return queueOf(frame.lane()).offer(frame);
    }

    /** Like {@link #bytes()}, for one lane. */
    long bytes(Lane lane) {
        return queueOf(lane).bytes();
    }

    private LaneQueue queueOf(Lane lane) {
        LaneQueue waiting = lanes.get(lane);
        if (waiting == null) {
            throw new IllegalArgumentException("this stream has no lane " + lane);
        }
        return waiting;
    }

    /** The most urgent frame that waits longest, or null. The caller holds this queue's monitor. */
    @Nullable
    Frame poll() {
        assert Thread.holdsLock(this) : "another thread may poll as well";
        for (LaneQueue lane : byUrgency) {
            Frame frame = lane.poll();
            if (frame != null) {
                return frame;
            }
        }
        return null;
    }

    /**
     * Bytes on the wire of all that waits, at most, and perhaps of some that is being polled; 0 if and only if there is nothing to be
     * polled.
     */
    long bytes() {
        long sum = 0;
        for (LaneQueue lane : byUrgency) {
            sum += lane.bytes();
        }
        return sum;
    }

    /** Throws away what waits, and tells how many frames that were. */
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
