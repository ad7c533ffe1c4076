package io.balsa.raft.runtime.agent;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;

/** Calls two probes in order. */
record CompositeProbe(Probe first, Probe second) implements Probe {

    @Override
    public void onStep(RaftCore core, Input input) {
        first.onStep(core, input);
        second.onStep(core, input);
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        first.onReady(core, ready);
        second.onReady(core, ready);
    }

    @Override
    public void onDispatched(Ready ready) {
        first.onDispatched(ready);
        second.onDispatched(ready);
    }

    @Override
    public void onRefused(ProposalRefusedException.Reason reason) {
        first.onRefused(reason);
        second.onRefused(reason);
    }

    @Override
    public void onSend(Message message) {
        first.onSend(message);
        second.onSend(message);
    }

    @Override
    public void onSent(Message message) {
        first.onSent(message);
        second.onSent(message);
    }

    @Override
    public void onDurable(long number) {
        first.onDurable(number);
        second.onDurable(number);
    }

    @Override
    public void onApplying(EntryRun run, long firstIndex, long lastIndex) {
        first.onApplying(run, firstIndex, lastIndex);
        second.onApplying(run, firstIndex, lastIndex);
    }

    @Override
    public void onApplied(EntryRun run, long index, byte[] result) {
        first.onApplied(run, index, result);
        second.onApplied(run, index, result);
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        first.onAllApplied(run, firstIndex, lastIndex);
        second.onAllApplied(run, firstIndex, lastIndex);
    }

    @Override
    public void onSnapshotBegun(LogPosition last) {
        first.onSnapshotBegun(last);
        second.onSnapshotBegun(last);
    }

    @Override
    public void onSnapshotFailed(Exception cause) {
        first.onSnapshotFailed(cause);
        second.onSnapshotFailed(cause);
    }

    @Override
    public void onSnapshotTaken(SnapshotInfo snapshot) {
        first.onSnapshotTaken(snapshot);
        second.onSnapshotTaken(snapshot);
    }

    @Override
    public void onSnapshotReceived(SnapshotInfo snapshot) {
        first.onSnapshotReceived(snapshot);
        second.onSnapshotReceived(snapshot);
    }

    @Override
    public void onSnapshotInstalled(long number, SnapshotInfo snapshot) {
        first.onSnapshotInstalled(number, snapshot);
        second.onSnapshotInstalled(number, snapshot);
    }

    @Override
    public void onRestoring(SnapshotInfo snapshot) {
        first.onRestoring(snapshot);
        second.onRestoring(snapshot);
    }

    @Override
    public void onRestored(SnapshotInfo snapshot) {
        first.onRestored(snapshot);
        second.onRestored(snapshot);
    }

    @Override
    public void onResumed(LogPosition last) {
        first.onResumed(last);
        second.onResumed(last);
    }

    @Override
    public void onLeaseRead(long index) {
        first.onLeaseRead(index);
        second.onLeaseRead(index);
    }
}
