package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.ClusterView;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;

/**
 * Observes a node's internals, for telemetry and the simulator. Agents call it inline: it must not change their state,
 * and an exception stops the node.
 */
public interface Probe {

    Probe NONE = new Probe() {};

    /** What has happened to a snapshot. The snapshot agent reports the first two, and the apply agent the others. */
    enum SnapshotStage {
        /** A local snapshot is durable and visible; the core does not know yet. */
        TAKEN,
        /** A leader's snapshot is durable and visible; the core does not know yet. */
        RECEIVED,
        /** The state machine is about to be restored from it. */
        RESTORING,
        /** The state machine was restored, at startup or after an installation. */
        RESTORED
    }

    /** The core is about to step this input. Called by the consensus agent. */
    default void onStep(RaftCore core, Input input) {}

    /** This Ready is about to be dispatched. Called by the consensus agent. */
    default void onReady(RaftCore core, Ready ready) {}

    /** This Ready was dispatched, and the node's status reflects it. Called by the consensus agent. */
    default void onDispatched(Ready ready) {}

    /** A request was refused. Called by any thread. */
    default void onRefused(ProposalRefusedException.Reason reason) {}

    /** This is about to be handed to the transport. Called by the consensus agent and by the log agent. */
    default void onSend(Message message) {}

    /** The transport has it. Called right after {@link #onSend}, by the same agent. */
    default void onSent(Message message) {}

    /** Readies up to this number are durable. Called by the log agent. */
    default void onDurable(long number) {}

    /** These entries of a run are about to be applied, though a host may leave some for later. Called by the apply agent. */
    default void onApplying(EntryRun run, long firstIndex, long lastIndex) {}

    /** The entries are applied; their futures are not complete yet. Called by the apply agent. */
    default void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {}

    /** The command at this index returned this result. Called by the apply agent. */
    default void onApplied(EntryRun run, long index, byte[] result) {}

    /** The entry at this index has thrown, and waits for a verdict. Called by the apply agent. */
    default void onThrown(long index, Throwable thrown) {}

    /** A snapshot up to this position is about to be written. Called by the snapshot agent. */
    default void onSnapshotBegun(LogPosition last) {}

    /** A snapshot has reached this stage. */
    default void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {}

    /** Writing a snapshot failed. Called by the snapshot agent. */
    default void onSnapshotFailed(Exception cause) {}

    /** The installation in this Ready is durable. Called by the log agent, just before {@link #onDurable}. */
    default void onSnapshotInstalled(long number, SnapshotInfo snapshot) {}

    /** A durable state machine continues after this position. Called before any entry is applied. */
    default void onResumed(LogPosition last) {}

    /** The state was cleared for a rebuild, and the log is applied again from its start. Called by the apply agent. */
    default void onCleared() {}

    /** A lease read was served at this index or later, and the lease still held. Called by the thread that ran the query. */
    default void onLeaseRead(long index) {}

    /** The term, the leader or the committed membership has changed. */
    default void onClusterChange(ClusterView view) {}
}
