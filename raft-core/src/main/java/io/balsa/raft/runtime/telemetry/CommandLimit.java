package io.balsa.raft.runtime.telemetry;

import java.time.Duration;

/** The limits on commands that an endpoint takes from its node or host. */
public interface CommandLimit {

    /** The {@link io.balsa.raft.RaftConfig#maxCommandBytes} in use. */
    int maxCommandBytes();

    /** The {@link io.balsa.raft.RaftConfig#maxQueueDelay} in use. */
    Duration maxQueueDelay();
}
