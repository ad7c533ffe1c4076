package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AfterSync;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Optional;

/**
 * A batch of work that the core hands to the runtime. The runtime must:
 *
 * <ol>
 *   <li>send {@code messages} immediately: a leader may send an entry before it is durable locally (section 10.2.1);
 *   <li>write {@code metadata}, then {@code entries}, each run replacing the log from its first index on, and sync
 *       both;
 *   <li>only then send {@code messagesAfterSync} and reply with {@link Input.Persisted}. If several Readies share a
 *       sync, the runtime must drop acknowledgements of entries that a later Ready overwrites, and messages whose term
 *       is below the last term written;
 *   <li>perform {@code loads}, and answer each with {@link Input.Loaded} or {@link Input.ChunkLoaded};
 *   <li>carry out {@code snapshots}. An installation is written before the entries and synced with them;
 *   <li>apply the committed entries, at its own pace;
 *   <li>deliver {@code coreEvents}.
 * </ol>
 *
 * @param number the sequence number, from 1
 * @param committed the newly committed runs that are still cached. The last may extend past {@code commitIndex}.
 *     Earlier entries that are missing must be read from the storage
 * @param coreEvents results and state changes, in the order in which they happened
 * @param status the server's state after this batch
 */
public record Ready(
        long number,
        List<Message> messages,
        Metadata metadata,
        List<EntryRun> entries,
        List<AfterSync> messagesAfterSync,
        List<Load> loads,
        SnapshotWork snapshots,
        List<EntryRun> committed,
        List<CoreEvent> coreEvents,
        Status status) {

    /**
     * The persistent state other than the log.
     *
     * @param hardState empty if it is unchanged
     * @param repair the target of a repair that begins, or {@link LogPosition#ZERO} if the log is complete again; otherwise empty
     */
    public record Metadata(Optional<HardState> hardState, Optional<LogPosition> repair) {}

    /**
     * A server's state at one moment.
     *
     * @param term the current term
     * @param leader the leader of that term, if known
     * @param commitIndex the highest index known to be committed
     * @param lastIndex the index of the last log entry
     */
    public record Status(RaftRole role, long term, Optional<NodeId> leader, long commitIndex, long lastIndex) {}

    /** The term and vote to write; empty if they are unchanged. */
    public Optional<HardState> hardState() {
        return metadata.hardState;
    }

    /** See {@link Metadata#repair}. */
    public Optional<LogPosition> repair() {
        return metadata.repair;
    }

    /** Whether to record the end of a repair. */
    public boolean endsRepair() {
        return repair().isPresent() && repair().get().equals(LogPosition.ZERO);
    }

    /** The server's role. */
    public RaftRole role() {
        return status.role;
    }

    /** The current term. */
    public long term() {
        return status.term;
    }

    /** The leader of that term, if known. */
    public Optional<NodeId> leader() {
        return status.leader;
    }

    /** The highest index known to be committed. */
    public long commitIndex() {
        return status.commitIndex;
    }

    /** The index of the last log entry. */
    public long lastIndex() {
        return status.lastIndex;
    }

    /** Whether there is anything to write. */
    public boolean mustSync() {
        return hardState().isPresent()
                || repair().isPresent()
                || !entries.isEmpty()
                || snapshots.install().isPresent();
    }
}
