package io.balsa.raft.testkit.world;

import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.agent.Agent;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Recovery;
import java.util.List;
import java.util.Map;

/** Observes simulated servers. */
interface ServerWatcher {

    /** It has started, with this on its disk; the runs are those of its log. */
    void onStart(SimulatedServer server, StoredState stored, List<EntryRun> runs);

    /** Its storage had this to repair when it started. */
    void onRecovered(SimulatedServer server, Recovery recovery);

    /** Its process is gone, for whatever reason. */
    void onGone(SimulatedServer server);

    /** Its storage has taken term and vote. */
    void onWritten(SimulatedServer server, HardState state);

    /** Its storage has taken entries. */
    void onWritten(SimulatedServer server, EntryRun run);

    /** Its storage has installed a snapshot. */
    void onWritten(SimulatedServer server, SnapshotInfo installed);

    /** Its storage was told that entries up to this one are no longer needed. */
    void onCompacted(SimulatedServer server, long index);

    /** Its own state machine is being captured. */
    void onCaptured(SimulatedServer server);

    /** It has served a lease read. */
    void onLeaseRead(SimulatedServer server, long index);

    /** It is about to start after losing durable data. */
    void onDamaged(SimulatedServer server);

    /** Its own state machine was captured, and that is on the disk. */
    void onSnapshotTaken(SimulatedServer server, SnapshotInfo snapshot);

    /** All of a leader's snapshot is on the disk. */
    void onSnapshotReceived(SimulatedServer server, SnapshotInfo snapshot);

    /** Its state machine was restored from this. */
    void onRestored(SimulatedServer server, SnapshotInfo snapshot);

    /** Its durable state machine continues after this position. */
    void onResumed(SimulatedServer server, LogPosition last);

    /** Its database is about to commit applied entries. */
    void onTransaction(SimulatedServer server);

    /** Its database holds these records, and data up to the command at this index. */
    void onDatabaseRead(SimulatedServer server, Map<Long, byte[]> records, long dataIndex);

    /** It is about to apply these entries, of any kind. */
    void onApplying(EntryRun run, long first, long last);

    /** Its core is about to step this input. */
    void onStep(SimulatedServer server, RaftCore core, Input input);

    /** It is about to send this message. */
    void onSend(SimulatedServer server, Message message);

    /** Its core has produced this Ready. */
    void onReady(SimulatedServer server, RaftCore core, Ready ready);

    /** Its Readies up to this number are durable. */
    void onDurable(SimulatedServer server, long number);

    /** Its state machine has applied a command. */
    void onApplied(SimulatedServer server, EntryRun run, long index, byte[] result);

    /** It has stopped by itself. */
    void onFailed(SimulatedServer server, Throwable cause);

    /** A process pause has delayed it by this long. */
    void onLate(SimulatedServer server, Agent agent, long nanos);
}
