package io.balsa.raft.internal.shared.access;

import io.balsa.raft.RaftHost;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import java.time.Duration;
import java.util.Optional;

/**
 * What never changes in a node or a host: the limits that its endpoint takes over, and the source of its durations.
 *
 * @param maxCommandBytes the {@link io.balsa.raft.RaftConfig#maxCommandBytes} in use
 * @param maxQueueDelay the {@link io.balsa.raft.RaftConfig#maxQueueDelay} in use
 */
public record Profile(int maxCommandBytes, Duration maxQueueDelay, Durations durations) {

    /** The profile of the library's host, which is this one or the one behind it; empty for another implementation. */
    public static Optional<Profile> of(RaftHost host) {
        return CurrentCaller.find(host::identity, Profile.class);
    }
}
