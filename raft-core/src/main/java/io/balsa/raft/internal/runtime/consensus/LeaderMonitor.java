package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.ClusterView;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.request.Waiters;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports the leader to waiting futures, and the {@link ClusterView} to listeners. Any thread may wait. */
public final class LeaderMonitor {

    private final Supplier<RaftStatus> status;
    private final ApplyAgent apply;
    private final Waiters<Member> waiting = new Waiters<>();
    private final Probe probe;
    private volatile boolean stopped;
    private @Nullable ClusterView view; // consensus thread only

    public LeaderMonitor(Supplier<RaftStatus> status, ApplyAgent apply, Probe probe) {
        this.probe = probe;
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
                    .forEach(future ->
                            apply.results().failLater(future, new NodeStoppedException("the node has stopped")));
        } else if (!waiting.isEmpty()) {
            Optional<Member> leader = status.get().leader();
            if (leader.isPresent()) {
                waiting.takeAll().forEach(future -> apply.results().completeLater(future, leader.get()));
            }
        }
    }

    /** Whether a higher commit index alone can change the view. */
    boolean awaitsCommit(RaftCore core) {
        return view == null || view.membershipIndex() != core.membershipIndex();
    }

    /** Called after the status is published. */
    void publishView(RaftCore core) {
        long index = core.committedMembershipIndex();
        Membership membership = core.committedMembership();
        if (core.commitIndex() == 0 || (index == 0 && !membership.contains(core.self()))) {
            return; // a joining node starts with its seeds, which need not be the initial membership
        }
        RaftStatus now = status.get();
        ClusterView next = new ClusterView(now.term(), now.leader(), membership, index);
        if (!next.equals(view)) {
            view = next;
            probe.onClusterChange(next);
        }
    }

    void stop() {
        stopped = true;
        poll();
    }
}
