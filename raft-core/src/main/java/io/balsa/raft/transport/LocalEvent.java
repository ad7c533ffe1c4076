package io.balsa.raft.transport;

import io.balsa.raft.cluster.NodeId;
import java.util.Optional;

/**
 * A pending call to a receiver of a {@link LocalNetwork}: a frame from the peer or, without a frame, the report that
 * the peer is unreachable.
 *
 * @param dueNanos the earliest {@link System#nanoTime} of delivery
 * @param sequence orders events that are due at the same time
 */
record LocalEvent(long dueNanos, long sequence, LocalServer to, NodeId peer, Optional<Frame> frame)
        implements Comparable<LocalEvent> {

    void deliver() {
        if (frame.isPresent()) {
            // Copy the payload: the receiver owns it, and the sender may share its buffers between frames.
            to.receiver().onFrame(peer, frame.get().group(), frame.get().joined());
        } else {
            to.receiver().onUnreachable(peer);
            to.receiver().onGone(peer); // on this network, only an absent server is unreachable
        }
    }

    @Override
    public int compareTo(LocalEvent other) {
        int byTime = Long.signum(dueNanos - other.dueNanos); // not Long.compare: nanoTime may overflow
        return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
}
