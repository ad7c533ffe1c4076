package io.balsa.raft.testkit.cluster;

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

    /** The server has started with this stored state and these log entries. */
    void onStart(SimulatedServer server, StoredState stored, List<EntryRun> runs);

    /** The storage made these repairs at startup. */
    void onRecovered(SimulatedServer server, Recovery recovery);

    /** The process has ended, for any reason. */
    void onGone(SimulatedServer server);

    /** The storage has written the term and vote. */
    void onWritten(SimulatedServer server, HardState state);

    /** The storage has appended entries. */
    void onWritten(SimulatedServer server, EntryRun run);

    /** The storage has installed a snapshot. */
    void onWritten(SimulatedServer server, SnapshotInfo installed);

    /** The storage was asked to compact the log up to this index. */
    void onCompacted(SimulatedServer server, long index);

    /** The state machine is being captured for a snapshot. */
    void onCaptured(SimulatedServer server);

    /** The server has served a lease read. */
    void onLeaseRead(SimulatedServer server, long index);

    /** The server is about to start after losing durable data. */
    void onCorrupted(SimulatedServer server);

    /** A snapshot of the server's own state machine is on disk. */
    void onSnapshotTaken(SimulatedServer server, SnapshotInfo snapshot);

    /** A leader's snapshot is completely on disk. */
    void onSnapshotReceived(SimulatedServer server, SnapshotInfo snapshot);

    /** The state machine was restored from this snapshot. */
    void onRestored(SimulatedServer server, SnapshotInfo snapshot);

    /** The durable state machine resumes after this position. */
    void onResumed(SimulatedServer server, LogPosition last);

    /** The database is about to commit applied entries. */
    void onTransaction(SimulatedServer server);

    /** The database holds these records, and data up to the command at this index. */
    void onDatabaseRead(SimulatedServer server, Map<Long, byte[]> records, long dataIndex);

    /** A server is about to apply these entries, of any kind. */
    void onApplying(EntryRun run, long first, long last);

    /** The core is about to step this input. */
    void onStep(SimulatedServer server, RaftCore core, Input input);

    /** The server is about to send this message. */
    void onSend(SimulatedServer server, Message message);

    /** The core has produced this Ready. */
    void onReady(SimulatedServer server, RaftCore core, Ready ready);

    /** The Readies up to this number are durable. */
    void onDurable(SimulatedServer server, long number);

    /** The state machine has applied a command. */
    void onApplied(SimulatedServer server, EntryRun run, long index, byte[] result);

    /** The node has stopped on a failure. */
    void onFailed(SimulatedServer server, Throwable cause);

    /** A process pause has delayed an agent by this long. */
    void onLate(SimulatedServer server, Agent agent, long nanos);
}
