package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Logs silent and returning hosts once, instead of once per group. Beat thread only. */
final class SilentHostLog {

    private final HostParts parts;
    private final Set<NodeId> reported = new TreeSet<>();

    SilentHostLog(HostParts parts) {
        this.parts = parts;
    }

    void poll(List<NodeId> peers, Liveness liveness) {
        reported.retainAll(peers);
        for (NodeId peer : peers) {
            long silentNanos = liveness.silentNanos(peer);
            if (liveness.isLive(peer)) {
                if (reported.remove(peer)) {
                    parts.log().info("peer={} is responding again", peer.value());
                }
            } else if (silentNanos >= parts.config().silenceThreshold().toNanos() && reported.add(peer)) {
                parts.log()
                        .warn(
                                "peer={} suspected: silent for {} ms",
                                peer.value(),
                                TimeUnit.NANOSECONDS.toMillis(silentNanos));
            }
        }
    }
}
