package io.balsa.raft.internal.node;

import io.balsa.raft.ClusterView;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.telemetry.EventProbe;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Passes each probe call to the parts of a node that want it. The calls are direct, so that the commit path reaches no
 * object that would ignore them.
 *
 * @param outer the simulator's probe, if any
 * @param meter updates the metrics; {@link Probe#NONE} if counting is switched off
 * @param recorder emits Flight Recorder events; {@link Probe#NONE} if counting is switched off
 * @param hostApplied counts the entries that all groups of a host have applied; null on a standalone node
 */
record NodeProbe(
        Probe outer,
        Probe meter,
        Probe recorder,
        EventProbe events,
        LeadershipNotifier leadership,
        @Nullable LongAdder hostApplied)
        implements Probe {

    @Override
    public void onStep(RaftCore core, Input input) {
        outer.onStep(core, input);
        meter.onStep(core, input);
        events.onStep(core, input);
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        outer.onReady(core, ready);
        meter.onReady(core, ready);
        recorder.onReady(core, ready);
        events.onReady(core, ready);
    }

    @Override
    public void onDispatched(Ready ready) {
        outer.onDispatched(ready);
        leadership.onDispatched(ready);
    }

    @Override
    public void onRefused(ProposalRefusedException.Reason reason) {
        outer.onRefused(reason);
        meter.onRefused(reason);
    }

    @Override
    public void onSend(Message message) {
        outer.onSend(message);
        meter.onSend(message);
        events.onSend(message);
    }

    @Override
    public void onSent(Message message) {
        outer.onSent(message);
        events.onSent(message);
    }

    @Override
    public void onDurable(long number) {
        outer.onDurable(number);
        meter.onDurable(number);
        recorder.onDurable(number);
        events.onDurable(number);
    }

    @Override
    public void onApplying(EntryRun run, long firstIndex, long lastIndex) {
        outer.onApplying(run, firstIndex, lastIndex);
        events.onApplying(run, firstIndex, lastIndex);
    }

    @Override
    public void onApplied(EntryRun run, long index, byte[] result) {
        outer.onApplied(run, index, result);
        events.onApplied(run, index, result);
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        outer.onAllApplied(run, firstIndex, lastIndex);
        meter.onAllApplied(run, firstIndex, lastIndex);
        events.onAllApplied(run, firstIndex, lastIndex);
        leadership.onAllApplied(run, firstIndex, lastIndex);
        if (hostApplied != null) {
            hostApplied.add(lastIndex - firstIndex + 1);
        }
    }

    @Override
    public void onSnapshotBegun(LogPosition last) {
        forSnapshots().forEach(probe -> probe.onSnapshotBegun(last));
    }

    @Override
    public void onSnapshotFailed(Exception cause) {
        forSnapshots().forEach(probe -> probe.onSnapshotFailed(cause));
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        forSnapshots().forEach(probe -> probe.onSnapshot(stage, snapshot));
    }

    @Override
    public void onSnapshotInstalled(long number, SnapshotInfo snapshot) {
        outer.onSnapshotInstalled(number, snapshot);
    }

    @Override
    public void onResumed(LogPosition last) {
        outer.onResumed(last);
    }

    @Override
    public void onThrown(long index, Throwable thrown) {
        outer.onThrown(index, thrown);
    }

    @Override
    public void onCleared() {
        outer.onCleared();
    }

    @Override
    public void onLeaseRead(long index) {
        outer.onLeaseRead(index);
    }

    /** Snapshots are rare, so their calls need not be direct. */
    private List<Probe> forSnapshots() {
        return List.of(outer, meter, recorder, events, leadership);
    }

    @Override
    public void onClusterChange(ClusterView view) {
        leadership.onClusterChange(view);
    }
}
