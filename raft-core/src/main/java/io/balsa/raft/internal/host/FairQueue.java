package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.transport.Frame;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of frames that gives each group an equal share of bytes, and keeps each group's order (self-clocked
 * fair queueing). Not thread-safe.
 */
final class FairQueue {

    /** About the heap that a queued frame takes besides its payload. */
    static final int OVERHEAD_BYTES = 256;

    /** {@code finish} is the virtual time, in bytes per group, at which the frame is due. */
    private record Queued(long finish, Frame frame) {}

    private final NavigableSet<Queued> frames =
            new TreeSet<>(Comparator.comparingLong(Queued::finish).thenComparingInt(queued -> queued.frame.group()));
    private final Map<Integer, Long> lastFinish = new HashMap<>();
    private final long maxBytes;
    private final int oversizedBytes;
    private @Nullable Frame uncounted; // one oversized frame may wait beyond the limit
    private long bytes;
    private long now;

    FairQueue(long maxBytes) {
        this(maxBytes, Oversize.NEVER);
    }

    FairQueue(long maxBytes, int oversizedBytes) {
        this.oversizedBytes = oversizedBytes;
        this.maxBytes = maxBytes;
    }

    /** On overflow, drops the newest frames of the groups with the most bytes. A single frame always fits. */
    void add(Frame frame) {
        long finish = lastFinish.getOrDefault(frame.group(), now) + costOf(frame);
        lastFinish.put(frame.group(), finish);
        frames.add(new Queued(finish, frame));
        if (uncounted == null && frame.sizeBytes() > oversizedBytes) {
            uncounted = frame;
        } else {
            bytes += costOf(frame);
        }
        while (bytes > maxBytes && frames.size() > 1) {
            dropLast();
        }
    }

    private void dropLast() {
        Queued last = Objects.requireNonNull(frames.pollLast());
        release(last.frame);
        long start = last.finish - costOf(last.frame);
        if (start > now) {
            lastFinish.put(last.frame.group(), start);
        } else {
            lastFinish.remove(last.frame.group());
        }
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }

    /** Removes the frame that is due first. The queue must not be empty. */
    Frame remove() {
        Queued first = Objects.requireNonNull(frames.pollFirst(), "the queue is empty");
        release(first.frame);
        now = first.finish;
        lastFinish.remove(first.frame.group(), first.finish);
        return first.frame;
    }

    @SuppressWarnings("ReferenceEquality") // comparing the bytes would take long, and two frames may be equal
    private void release(Frame frame) {
        if (frame == uncounted) {
            uncounted = null;
        } else {
            bytes -= costOf(frame);
        }
    }

    private static long costOf(Frame frame) {
        return (long) frame.sizeBytes() + OVERHEAD_BYTES;
    }
}
