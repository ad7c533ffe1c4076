package io.balsa.raft.internal.feature.quiescence;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Keeps a backlog on this host or a peer's host from deposing leaders (ADR 71). Hosts exchange <em>beats</em>, which
 * show that a host is alive. During a backlog, a beat from a peer's host counts in place of the group's late messages,
 * for a bounded time. Consensus thread only.
 */
final class OverloadGrace {

    static final int MAX_TIMEOUTS = 10;

    private final RaftCore core;
    private final Hosting host;
    private final Consumer<Input> step;
    private final long timeoutNanos;
    private final Map<NodeId, Long> silentSinceNanos = new SmallMap<>(); // counted from the start of the overload

    OverloadGrace(RaftCore core, Hosting host, long timeoutNanos, Consumer<Input> step) {
        this.core = core;
        this.host = host;
        this.timeoutNanos = timeoutNanos;
        this.step = step;
    }

    /**
     * Credits the peers with their hosts' beats during an overload. Call this before the core steps {@code TimePassed}.
     */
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
        long silence = nowNanos - silentSinceNanos.computeIfAbsent(peer, _ -> nowNanos - timeoutNanos / 2);
        if (silence >= timeoutNanos / 2 && silence < MAX_TIMEOUTS * timeoutNanos && !peer.equals(core.self())) {
            step.accept(new Input.HostContact(peer, nowNanos - host.silentNanos(peer)));
        }
    }

    /**
     * Notes whether the sender still has its role. Only a new heartbeat or a heartbeat reply shows that it does. A
     * leader that sends a pre-vote has lost its leadership.
     */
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
