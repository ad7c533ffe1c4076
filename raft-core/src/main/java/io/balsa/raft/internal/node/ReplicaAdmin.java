package io.balsa.raft.internal.node;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.feature.history.GroupStateCoordinator;
import io.balsa.raft.internal.feature.removal.RemovalMonitor;
import io.balsa.raft.internal.feature.verdict.VerdictKeeper;
import io.balsa.raft.internal.runtime.consensus.AdminRequest;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.consensus.LeaderMonitor;
import io.balsa.raft.internal.runtime.log.LoadAgent;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Passes an operator's or a host's requests to the agents and features of a started replica. Called by any thread. */
record ReplicaAdmin(
        ConsensusAgent consensus,
        GroupStateCoordinator groupState,
        VerdictKeeper verdicts,
        RemovalMonitor removal,
        LeaderMonitor leaders,
        LoadAgent load) {

    CompletableFuture<Membership> change(AdminRequest.Change change) {
        consensus.ask(change);
        return change.future();
    }

    CompletableFuture<SkipOutcome> skip(long index, boolean isForced) {
        CompletableFuture<SkipOutcome> future = verdicts.skip(index, isForced);
        consensus.requestSlowPath();
        return future;
    }

    CompletableFuture<Boolean> retire() {
        CompletableFuture<Boolean> future = removal.retire();
        consensus.requestSlowPath();
        return future;
    }

    <T> CompletableFuture<T> askGroupState(Function<GroupStateCoordinator, CompletableFuture<T>> request) {
        CompletableFuture<T> future = request.apply(groupState);
        consensus.requestSlowPath();
        return future;
    }
}
