package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.feature.watch.ParkedReads;
import io.balsa.raft.internal.feature.watch.WatchPace;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.TimeBudget;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LoadTrend;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.snapshot.SnapshotReceiver;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.MemoryStorage;
import java.util.List;
import java.util.Optional;

/** What an apply agent needs around a state machine that takes no snapshots. */
public final class StateWithoutSnapshots {

    private StateWithoutSnapshots() {}

    public static ApplyAgent.State of(StateMachine stateMachine) {
        MemoryStorage storage = new MemoryStorage();
        SnapshotPublisher publisher =
                new SnapshotPublisher(new NodeIdentity("test", SteppedNode.ONE, 1), Optional.empty());
        SnapshotReceiver receiver = new SnapshotReceiver(storage, input -> {}, publisher, () -> 0, Probe.NONE);
        SnapshotAgent writer = new SnapshotAgent(storage, false, input -> {}, publisher, receiver, Probe.NONE);
        Quarantine quarantine = new Quarantine(1);
        ReplicatedState library = new ReplicatedState(
                new Application(stateMachine),
                new ResultHashes(0, quarantine, checkpoint -> {}),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);
        return new ApplyAgent.State(
                library,
                new AppliedPosition(Membership.ofVoters(List.of(Member.of(1, "local:1"))), true),
                new Restorer(storage, library, publisher, Optional.empty()),
                new LocalSnapshots(
                        library,
                        new SnapshotTrigger(
                                SnapshotConfig.defaults(),
                                () -> 0,
                                SnapshotTrigger.Kind.FULL,
                                SteppedNode.ONE,
                                () -> 0,
                                () -> Long.MAX_VALUE),
                        writer,
                        publisher,
                        new Completer(Runnable::run, Probe.NONE)),
                quarantine);
    }

    /** An agent that loads no entries, runs callbacks on its own thread, and whose clock stands still. */
    public static ApplyAgent agent(ApplyAgent.State state, CommittedEntries committed, ByteBudget budget) {
        return new ApplyAgent(
                state,
                committed,
                (from, to, maxBytes) -> {},
                new Completer(Runnable::run, Probe.NONE),
                budget,
                Probe.NONE,
                StateBackend.MEMORY,
                ParkedReads.at(new WatchPace(() -> 0, new TimeBudget()), new WatchPace(() -> 0, new TimeBudget())),
                new ApplyPace(() -> 0, 250_000_000, false, new LoadTrend(new ByteBudget(1), false), null));
    }
}
