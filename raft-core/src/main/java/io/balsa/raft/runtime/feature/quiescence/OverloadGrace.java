package io.balsa.raft.runtime.feature.quiescence;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.Heartbeat;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.runtime.agent.Hosting;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps a backlog on either host from deposing leaders. While it lasts, a peer's beats stand in for the group's late messages,
 * for a bounded time (ADR 0071). Consensus thread only.
 */
final class OverloadGrace {

    static final int MAX_TIMEOUTS = 10;

    private final RaftCore core;
    private final Hosting host;
    private final Consumer<Input> step;
    private final long timeoutNanos;
    private final Map<NodeId, Long> silentSinceNanos = new TreeMap<>(); // counted from the start of the overload

    OverloadGrace(RaftCore core, Hosting host, long timeoutNanos, Consumer<Input> step) {
        this.core = core;
        this.host = host;
        this.timeoutNanos = timeoutNanos;
        this.step = step;
    }

    /** Call before the core sees this time. */
    void beforeTime(long nowNanos) {
        if (!host.isOverloaded() || core.isQuiescent() || core.leader().isEmpty()) {
            silentSinceNanos.clear();
        } else if (core.role() != RaftRole.LEADER) {
            excuse(core.leader().get(), nowNanos);
        } else {
            core.membership().members().keySet().forEach(peer -> excuse(peer, nowNanos));
        }
    }

    private void excuse(NodeId peer, long nowNanos) {
        long silence = nowNanos - silentSinceNanos.computeIfAbsent(peer, id -> nowNanos - timeoutNanos / 2);
        if (silence >= timeoutNanos / 2 && silence < MAX_TIMEOUTS * timeoutNanos && !peer.equals(core.self())) {
            step.accept(new Input.HostContact(peer, nowNanos - host.silentNanos(peer)));
        }
    }

    /** Only new heartbeats and replies show that the peer still has its role. A leader that campaigns has lost it. */
    void onMessage(Message message, long nowNanos) {
        if (message.term() != core.currentTerm()) {
            return;
        }
        boolean isNewRound = message instanceof Heartbeat heartbeat && heartbeat.round() > core.heartbeatRound();
        if (isNewRound || message instanceof HeartbeatReply) {
            silentSinceNanos.replace(message.from(), nowNanos);
        } else if (message instanceof PreVote && core.role() != RaftRole.LEADER) {
            silentSinceNanos.replace(message.from(), nowNanos - MAX_TIMEOUTS * timeoutNanos);
        }
    }
}
