package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.shared.support.SmallSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Notices that too few voters are left to elect a successor, so that a closing leader does not wait for one. A voter counts from its
 * first message until the transport reports it as dead. Consensus thread only, unless noted.
 */
public final class QuorumWatch implements MessageFilter, InputObserver {

    private final RaftCore core;
    private final Set<NodeId> running = new SmallSet<>();
    private final Set<NodeId> gone =
            new SmallSet<>(); // in this cycle, whose messages were sent before the process died
    private volatile @Nullable CompletableFuture<Void> lost;

    public QuorumWatch(RaftCore core) {
        this.core = core;
    }

    /**
     * Returns a future that completes when no quorum is left. It replaces any earlier one. Called by any thread, which must then request
     * a full cycle.
     */
    public CompletableFuture<Void> whenLost() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        lost = future;
        return future;
    }

    @Override
    public void beforeStep(Input input) {
        if (input instanceof Input.PeerGone report) {
            running.remove(report.peer());
            gone.add(report.peer());
        }
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (core.membership().contains(message.from())
                && !gone.contains(message.from())
                && running.add(message.from())) {
            running.removeIf(peer -> !core.membership().contains(peer));
        }
        return true;
    }

    @Override
    public void afterMessages(FeatureContext context) {
        gone.clear();
        CompletableFuture<Void> future = lost;
        if (future != null && !core.isQuorum(id -> id.equals(core.self()) || running.contains(id))) {
            future.complete(null);
        }
    }
}
