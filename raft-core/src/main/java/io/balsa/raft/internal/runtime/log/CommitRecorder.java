package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the store's {@link CommitRecord} about a second behind the core (ADR 133). The consensus thread updates the record in memory,
 * and a load thread saves it, so that no commit waits for the write.
 */
public final class CommitRecorder {

    private static final RaftHealth.Problem CONTRADICTED = new RaftHealth.Problem(
            RaftHealth.Kind.CONTRADICTED,
            "a leader has contradicted this server's committed entries, because disks were rolled back or lost. This server may hold"
                    + " the last copy of acknowledged writes, so it keeps them, and neither votes nor serves. Back up its directory and"
                    + " the other servers, then choose which side to keep");

    private final Storage storage;
    private final Optional<Hosting> hosting;
    private volatile LogPosition committed;
    private volatile LogPosition contradictedEnd;
    private volatile boolean unsaved;
    private boolean closed;

    /** @param stored the record that the core has recalled */
    public CommitRecorder(Storage storage, Optional<Hosting> hosting, RaftCore core, CommitRecord stored) {
        this.storage = storage;
        this.hosting = hosting;

        committed = core.hasEntry(stored.committed()) ? stored.committed() : LogPosition.ZERO;
        contradictedEnd = core.isContradicted() ? stored.contradictedEnd() : LogPosition.ZERO;
    }

    /** Called on the consensus thread, in every cycle. */
    public void update(RaftCore core) {
        long index = core.recordableCommitIndex();
        if (index > committed.index()) {
            committed = new LogPosition(index, core.termAt(index));
            requestSave();
        }
    }

    /** Called on the consensus thread, before the violation stops the node. */
    public void onContradiction(RaftCore core) {
        contradictedEnd = new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
        requestSave();
    }

    private void requestSave() {
        if (!unsaved) {
            unsaved = true;
            hosting.ifPresent(host -> host.beforeCommitRecordSync(this::save));
        }
    }

    /** Writes the record if it has changed. */
    synchronized void save() {
        if (unsaved && !closed) {
            unsaved = false;
            try {
                storage.writeCommitRecord(new CommitRecord(committed, contradictedEnd));
            } catch (StorageFullException _) {
                requestSave();
            }
        }
    }

    /** Saves for the last time. The node is stopping, perhaps because its storage has failed. */
    synchronized void close(NodeLog log) {
        try {
            save();
        } catch (StorageException e) {
            log.warn("could not record its committed entries: {}", e.toString());
        } finally {
            closed = true;
        }
    }

    /** Reads entries that no leader can replace. Called on the load thread. */
    public List<EntryRun> read(LogPosition after, LogPosition snapshot, int maxBytes) {
        LogPosition last = committed;
        long index = after.index();
        if (index > last.index()) {
            return List.of();
        }
        boolean isKnown = index == 0 || after.equals(last) || after.equals(snapshot);
        if (!isKnown && storage.read(index, index, 1).getFirst().term() != after.term()) {
            throw new IllegalArgumentException("the committed entry " + index + " is not of term " + after.term());
        }
        return index == last.index() ? List.of() : storage.read(index + 1, last.index(), maxBytes);
    }

    /** Called by any thread. */
    public Optional<RaftHealth.Problem> contradiction() {
        return contradictedEnd.index() == 0 ? Optional.empty() : Optional.of(CONTRADICTED);
    }
}
