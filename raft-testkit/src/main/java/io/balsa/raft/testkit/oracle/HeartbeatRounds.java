package io.balsa.raft.testkit.oracle;

import io.balsa.raft.message.Heartbeat;
import org.jspecify.annotations.Nullable;

/** Tracks the heartbeats that one process receives, to tell which of them no longer show that their sender is alive. */
public final class HeartbeatRounds {

    private @Nullable Heartbeat newest;
    private long arrivalNanos;

    /**
     * Records a heartbeat that is not from an earlier term than the receiver's. Returns whether it is outdated: it
     * starts no new round, and the newest is an election timeout old.
     */
    public boolean arrivesOutdated(Heartbeat heartbeat, long nowNanos, long timeoutNanos) {
        if (newest == null || heartbeat.term() > newest.term() || heartbeat.round() > newest.round()) {
            newest = heartbeat;
            arrivalNanos = nowNanos;
        }
        return nowNanos - arrivalNanos >= timeoutNanos;
    }
}
