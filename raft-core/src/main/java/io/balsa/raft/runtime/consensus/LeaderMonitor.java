package io.balsa.raft.runtime.consensus;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.runtime.apply.ApplyAgent;
import io.balsa.raft.runtime.request.Waiters;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Futures that wait for a known leader. Thread-safe. */
public final class LeaderMonitor {

    private final Supplier<RaftStatus> status;
    private final ApplyAgent apply;
    private final Waiters<Member> waiting = new Waiters<>();
    private volatile boolean stopped;

    public LeaderMonitor(Supplier<RaftStatus> status, ApplyAgent apply) {
        this.status = status;
        this.apply = apply;
    }

    /**
     * Returns a future of the leader. The future is registered before the status is checked, so that a concurrently
     * published leader is not missed.
     */
    public CompletableFuture<Member> await() {
        CompletableFuture<Member> future = waiting.add();
        poll();
        return future;
    }

    /** Called after the status is published, and at shutdown. */
    void poll() {
        if (stopped) {
            waiting.takeAll()
                    .forEach(future -> apply.failLater(future, new NodeStoppedException("the node has stopped")));
        } else if (!waiting.isEmpty()) {
            Optional<Member> leader = status.get().leader();
            if (leader.isPresent()) {
                waiting.takeAll().forEach(future -> apply.completeLater(future, leader.get()));
            }
        }
    }

    void stop() {
        stopped = true;
        poll();
    }
}
