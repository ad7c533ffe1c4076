package io.balsa.raft.internal.node;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.feature.divergence.DivergenceMonitor;
import io.balsa.raft.internal.feature.history.HistoryParts;
import io.balsa.raft.internal.runtime.consensus.StatusPublisher;
import io.balsa.raft.internal.runtime.log.CommitRecorder;
import io.balsa.raft.internal.runtime.state.Failures;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.shared.access.StateMeter;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.transport.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A started replica, by the jobs that a node has for it. {@link ReplicaAssembly} builds it. */
public record RunningNode(
        ProposalIntake proposals,
        ReplicaReads reads,
        ReplicaAdmin admin,
        Snapshots snapshots,
        ReplicaHealth health,
        State state,
        HistoryParts history,
        GracefulShutdown shutdown,
        ReplicaAgents agents,
        Transport.Receiver receiver) {

    /** A node that does not run yet, and the state that it starts from. */
    record Opened(RunningNode node, StoredState stored) {}

    /** @param compact takes a snapshot if there are new entries, and compacts the log without keeping trailing entries */
    record Snapshots(
            SnapshotService service,
            CommittedReads committedReads,
            LongSupplier firstLogIndex,
            Supplier<CompletableFuture<SnapshotInfo>> compact) {}

    /** What a node reports of its replica's state. */
    record State(
            NodeIdentity identity,
            StatusPublisher status,
            ReplicatedState replicated,
            CommitRecorder commits,
            DivergenceMonitor divergence,
            Consumer<StateMeter> witnessMetrics) {}

    RaftStatus status() {
        return state.status.read();
    }

    Failures failures() {
        return state.replicated.failures();
    }

    public long pendingBytes() {
        return proposals.pending().used();
    }

    int waitingReads() {
        return reads.readSlots().waiting();
    }
}
