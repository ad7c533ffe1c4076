package io.balsa.raft.core;

import io.balsa.raft.message.Heartbeat;

/**
 * Drops outdated heartbeats, so that a backlog in the network cannot keep the followers of a dead leader from electing
 * another (ADR 114). A heartbeat is outdated if it starts no new round, and the newest round first arrived at least an
 * election timeout ago. The filter outlives the follower role, because a pre-candidate would follow the sender again.
 */
final class HeartbeatFilter {

    private long term;
    private long newestRound;
    private long newestArrivalNanos;

    /** Records a heartbeat of the current term, and returns whether the server should handle it. */
    boolean admit(Heartbeat heartbeat, long nowNanos, long electionTimeoutNanos) {
        if (heartbeat.term() == term && heartbeat.round() <= newestRound) {
            return nowNanos - newestArrivalNanos < electionTimeoutNanos;
        }
        term = heartbeat.term();
        newestRound = heartbeat.round();
        newestArrivalNanos = nowNanos;
        return true;
    }
}
