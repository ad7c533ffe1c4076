package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.function.Predicate;

/** Receives what the servers of a run do. {@link SafetyOracle} checks these events, and describes each. */
public interface ServerEvents {

    default void onStart(NodeId id, StoredState stored, List<EntryRun> entries) {}

    default void onCorrupted(NodeId id) {}

    default void onStep(NodeId id, RaftCore core, Input input) {}

    default void onReady(NodeId id, RaftCore core, Ready ready) {}

    default void onDurable(NodeId id, long number) {}

    default void onSent(Message message) {}

    default void onSnapshotTaken(NodeId id, SnapshotInfo snapshot) {}

    default void onSnapshotReceived(NodeId id, SnapshotInfo snapshot) {}

    /** The run asks this before it destroys more data. */
    default boolean isUnderRepair(NodeId id) {
        return false;
    }

    /** The run asks this before it destroys more data, or relies on these servers alone. */
    default boolean canSupply(Predicate<NodeId> included) {
        return true;
    }

    default void onCommitRecordRead(NodeId id, CommitRecord record) {}

    default void onCommitRecordWritten(NodeId id, CommitRecord record) {}

    default void onCrash(NodeId id) {}

    default void onCaptured(NodeId id) {}

    default void onRestored(NodeId id, SnapshotInfo snapshot) {}

    default void onDatabaseCorrupt(NodeId id) {}

    default void onCleared(NodeId id) {}

    default void onResumed(NodeId id, LogPosition last) {}

    default void onTransaction(NodeId id) {}

    default void onApplied(NodeId id, EntryRun run, long index, byte[] result) {}

    default void onLeaseRead(NodeId id, long index) {}

    default void onLeaseUsed(NodeId id, long nowNanos) {}

    default void onPausedInCycle(NodeId id, long nowNanos) {}

    default void fullCheck() {}
}
