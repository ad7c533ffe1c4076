package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * A link of limited {@link Bandwidth} from one server to another, with the queues and streams of the HTTP transport.
 *
 * <p>A frame waits in the bounded queue of its lane, and then in the socket buffer of its stream. Only the queues have priorities, and
 * the sender sees only them. The streams take turns of random length on the wire. A frame departs with its last byte.
 */
public final class LimitedLink {

    private static final int FRAME_OVERHEAD_BYTES = 20;

    /** A stream waits for the turns of the others, as its packets would wait in a router's queue. */
    private static final int MAX_TURN_MILLIS = 60;

    private record Waiting(int group, int bytes, Runnable departure) {}

    private final World world;
    private final Draws draws;
    private final Bandwidth bandwidth;
    private final Map<Lane, LaneQueue> queues = new EnumMap<>(Lane.class); // the most urgent is first
    private final Deque<Stream> turns = new ArrayDeque<>(); // the streams with unsent bytes; the first is sending
    private long carriedBytes;

    LimitedLink(World world, Draws draws, Bandwidth bandwidth) {
        this.world = world;
        this.draws = draws;
        this.bandwidth = bandwidth;
        Stream main = new Stream();
        Stream control = bandwidth.hasControlStream() ? new Stream() : main;
        for (Lane lane : Lane.values()) {
            queues.put(
                    lane,
                    new LaneQueue(
                            switch (lane) {
                                case HEARTBEAT, URGENT -> control;
                                case ENTRIES -> main;
                                case BULK -> new Stream();
                            }));
        }
    }

    /** The bytes of all frames that the lanes for entries and snapshots have accepted. */
    public long dataBytes() {
        return queue(Lane.ENTRIES).acceptedBytes + queue(Lane.BULK).acceptedBytes;
    }

    /** How long the wire has been in use. */
    public long busyNanos() {
        return bandwidth.nanosFor(carriedBytes);
    }

    long delayNanos() {
        return bandwidth.delayNanos();
    }

    long queuedBytes(Lane lane) {
        return queue(lane).bytes;
    }

    private LaneQueue queue(Lane lane) {
        return Objects.requireNonNull(queues.get(lane));
    }

    /** Queues a frame, or returns false if its lane is full. An empty lane takes any frame, because only the queues are scaled down. */
    boolean offer(Frame frame, Runnable departure) {
        LaneQueue queue = queue(frame.lane());
        int bytes = frame.sizeBytes() + FRAME_OVERHEAD_BYTES;
        if (frame.lane() == Lane.HEARTBEAT) {
            queue.frames.removeIf(older -> older.group == frame.group());
            queue.bytes = queue.frames.stream().mapToLong(Waiting::bytes).sum();
        } else if (queue.bytes > 0 && queue.bytes + bytes > bandwidth.queueBytes()) {
            return false;
        }
        queue.frames.add(new Waiting(frame.group(), bytes, departure));
        queue.bytes += bytes;
        queue.acceptedBytes += bytes;
        fillSockets();
        if (!turns.contains(queue.stream)) {
            turns.add(queue.stream);
            if (turns.size() == 1) {
                beginTurn();
            }
        }
        return true;
    }

    private void fillSockets() {
        for (LaneQueue queue : queues.values()) {
            while (queue.bytes > 0 && queue.stream.unsentBytes < bandwidth.socketBytes()) {
                Waiting frame = queue.frames.remove();
                queue.bytes -= frame.bytes;
                queue.stream.socket.add(frame);
                queue.stream.unsentBytes += frame.bytes;
            }
        }
    }

    private void beginTurn() {
        long allowed = draws.between(1, bandwidth.bytesPerSecond() * MAX_TURN_MILLIS / 1000);
        long bytes = Math.min(allowed, turns.element().unsentBytes);
        world.in(bandwidth.nanosFor(bytes), () -> endTurn(bytes));
    }

    private void endTurn(long bytes) {
        if (turns.isEmpty()) {
            return; // drained meanwhile
        }
        carry(bytes);
        if (!turns.isEmpty()) {
            beginTurn();
        }
    }

    private void carry(long bytes) {
        Stream stream = turns.remove();
        carriedBytes += bytes;
        stream.unsentBytes -= bytes;
        stream.sentBytes += bytes;
        while (!stream.socket.isEmpty() && stream.socket.element().bytes <= stream.sentBytes) {
            Waiting frame = stream.socket.remove();
            stream.sentBytes -= frame.bytes;
            frame.departure.run();
        }
        fillSockets();
        if (stream.unsentBytes > 0) {
            turns.add(stream);
        }
    }

    /** The sending process has ended. Its kernel still sends what the socket buffers hold. */
    void clearQueues() {
        for (LaneQueue queue : queues.values()) {
            queue.frames.clear();
            queue.bytes = 0;
        }
    }

    /** Sends everything at once. The link must not be used afterwards. */
    void drain() {
        while (!turns.isEmpty()) {
            carry(turns.element().unsentBytes);
        }
    }

    private static final class LaneQueue {
        private final Stream stream;
        private final Deque<Waiting> frames = new ArrayDeque<>();
        private long bytes;
        private long acceptedBytes;

        LaneQueue(Stream stream) {
            this.stream = stream;
        }
    }

    private static final class Stream {
        private final Deque<Waiting> socket = new ArrayDeque<>();
        private long unsentBytes;
        private long sentBytes; // of the first frame
    }
}
