package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks the health of one leader's followers, as far as the leader's inputs show it. Rule N4 uses this. */
final class Fitness {

    private final Map<NodeId, Long> heardNanos = new HashMap<>();
    private final Map<NodeId, Long> rounds = new HashMap<>();
    private final Set<NodeId> unfit = new HashSet<>();

    void onStep(Input input, long term, long nowNanos) {
        if (input instanceof Input.PeerGone gone) {
            unfit.add(gone.peer());
        } else if (input instanceof Input.Received received) {
            NodeId from = received.message().from();
            heardNanos.put(from, nowNanos);
            if (received.message() instanceof HeartbeatReply reply
                    && reply.term() == term
                    && reply.round() > rounds.getOrDefault(from, -1L)) {
                rounds.put(from, reply.round());
                if (received.readiness().canServe()) {
                    unfit.remove(from);
                } else {
                    unfit.add(from);
                }
            }
        }
    }

    boolean hasHeardSince(NodeId follower, long nanos) {
        return heardNanos.getOrDefault(follower, Long.MIN_VALUE) >= nanos;
    }

    /** Whether the follower's process has ended, or its latest reply says that it cannot serve. */
    boolean isUnfit(NodeId follower) {
        return unfit.contains(follower);
    }
}
