package io.balsa.raft.remote.client;

import java.net.URI;
import java.util.List;

/** The validated settings of a client; its builder describes them. */
public record ClientSettings(
        String cluster,
        List<URI> seeds,
        long timeoutNanos,
        long attemptNanos,
        int maxPendingRequests,
        long maxPendingBytes,
        long sessionExpiryEntries) {}
