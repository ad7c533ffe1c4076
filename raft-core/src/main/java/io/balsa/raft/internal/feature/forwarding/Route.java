package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.cluster.NodeId;

/** The leader of one term, as the destination of this node's commands. That leader may be this node. Only the consensus thread writes. */
final class Route {

    final NodeId leader;
    final long term;

    private volatile long heardNanos;
    private volatile long repliedNanos;
    private long pausedUntilNanos;
    private boolean gone;
    private boolean steppedDown;
    private boolean ended;
    private long endedNanos;

    Route(NodeId leader, long term, long nowNanos) {
        this.leader = leader;
        this.term = term;
        heardNanos = nowNanos;
        repliedNanos = nowNanos;
        pausedUntilNanos = nowNanos;
    }

    /** The peer has sent a message that only its incarnation of this term can send. */
    void onHeard(long nowNanos) {
        heardNanos = nowNanos;
        gone = false;
    }

    /** The peer has answered a proposal, or has reported that it holds one. */
    void onReplied(long nowNanos) {
        onHeard(nowNanos);
        repliedNanos = nowNanos;
    }

    boolean hasRepliedAfter(long nanos) {
        return repliedNanos - nanos > 0;
    }

    /** The peer has had a reason to be silent until now. */
    void excuseSilence(long nowNanos) {
        heardNanos = nowNanos;
    }

    /** The transport has reported the peer's process as dead. */
    void onGone() {
        gone = true;
    }

    /** The peer has reported that it no longer leads, or is closing. */
    void onSteppedDown() {
        steppedDown = true;
    }

    /** The peer is transferring its leadership. It reports no failed transfer, so it is asked again at this time. */
    void pauseUntil(long nanos) {
        pausedUntilNanos = nanos;
    }

    /** This node no longer takes the peer for the leader. */
    void end(long nowNanos) {
        ended = true;
        endedNanos = nowNanos;
    }

    boolean hasEnded() {
        return ended;
    }

    long heardNanos() {
        return heardNanos;
    }

    long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    boolean takesCommands(long nowNanos) {
        return !gone && !steppedDown && nowNanos - pausedUntilNanos >= 0;
    }

    /** The time after which a route that has ended brings no more replies. */
    long lastReplyNanos(long maxSilenceNanos) {
        return gone ? endedNanos : heardNanos + maxSilenceNanos;
    }

    static long earlier(long nanos, long otherNanos) {
        return nanos - otherNanos < 0 ? nanos : otherNanos;
    }
}
