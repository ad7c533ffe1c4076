package io.balsa.raft.internal.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.HistoryFacts;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotStreams;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.SavedState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Tracks the {@link GroupState} along this node's log: the state that is known to be committed, and the later states
 * that a leader may still overwrite. Runs on the consensus thread, because a message must be admitted or refused before
 * anything is applied.
 */
public final class GroupLog implements HistoryFacts {

    private static final int SCAN_BYTES = 1 << 20;

    private final Storage storage;
    private final boolean soleInitialVoter;
    private final NavigableMap<Long, GroupState> pending = new TreeMap<>();
    private final NavigableMap<Long, GroupState> receivedSnapshots = new ConcurrentSkipListMap<>();
    private GroupState committed = GroupState.BASELINE;
    private long committedIndex;
    private SortedMap<NodeId, Long> initialStores = Collections.emptySortedMap();
    // The term of the latest no-op that has a payload. That term's leader appends no command before the first entry is
    // committed.
    private long holdingTerm;

    /**
     * Recovers the state. It starts from the state of a resuming database, or else from the newest snapshot, and then
     * scans the later log entries.
     *
     * @param scanned sees every run that may hold a verdict on an entry after the newest snapshot
     */
    public GroupLog(Storage storage, StoredState stored, Optional<SavedState> resumed, Consumer<EntryRun> scanned) {
        this.storage = storage;
        soleInitialVoter = stored.initialMembership()
                .voters()
                .equals(Set.of(stored.identity().node()));
        LogPosition last = LogPosition.ZERO;
        if (resumed.isPresent()) {
            last = resumed.get().last();
            committed = resumed.get().replica().group();
            committedIndex = last.index();
        } else if (stored.snapshot().isPresent()) {
            last = stored.snapshot().get().last();
            committed = read(stored.snapshot().get());
            committedIndex = last.index();
        }
        initialStores = committed.initialStores();
        LogPosition snapshot = stored.snapshot().map(SnapshotInfo::last).orElse(LogPosition.ZERO);
        if (resumed.isPresent() && resumed.get().verdicts().lastVerdict() > snapshot.index()) {
            last = snapshot; // a rebuild of the database would start there
        }
        while (last.index() < stored.last().index()) {
            List<EntryRun> runs = storage.read(last.index() + 1, stored.last().index(), SCAN_BYTES);
            if (runs.isEmpty()) {
                throw new StorageException(
                        "the storage reported entries up to " + stored.last() + " but returned none after " + last);
            }
            for (EntryRun run : runs) {
                scanned.accept(run);
                append(run, last.term());
                last = run.lastPosition();
            }
        }
    }

    /**
     * Marks the first entry as committed if it has the history id that the store saved as evidence while it was empty.
     * The log alone cannot prove that commit if it ends after the first entry.
     */
    public void recallCommitted(long historyId) {
        GroupState first = pending.get(1L);
        if (first != null && historyId != 0 && first.history().id() == historyId) {
            commit(1);
        }
    }

    public GroupState committed() {
        return committed;
    }

    /** The state at the end of the log. */
    public GroupState latest() {
        return pending.isEmpty() ? committed : pending.lastEntry().getValue();
    }

    /**
     * The store ids that the first entry names. A snapshot contains these ids only until the first membership entry,
     * which repeats them.
     */
    @Override
    public SortedMap<NodeId, Long> initialStores() {
        return initialStores;
    }

    /** The committed library level, given a commit index that no Ready has reported yet. */
    public int libraryLevelAt(long commitIndex) {
        Map.Entry<Long, GroupState> newer = pending.floorEntry(commitIndex);
        return (newer == null ? committed : newer.getValue()).levels().library();
    }

    /**
     * Whether the membership policy is paused. A pause takes effect when it is appended, but a resumption only when it
     * is committed.
     */
    public boolean isPolicyPaused() {
        return committed.policyPaused() || latest().policyPaused();
    }

    public boolean hasPending() {
        return !pending.isEmpty();
    }

    @Override
    public History latestHistory() {
        return latest().history();
    }

    @Override
    public History committedHistory() {
        return committed.history();
    }

    @Override
    public boolean requiresHistoryIds() {
        return committed.requiresHistoryIds();
    }

    @Override
    public boolean isEnrolled(long storeId) {
        return latest().enrolledStores().containsValue(storeId);
    }

    @Override
    public boolean isEstablished() {
        return committed.history().exists()
                && committed.history().id() == latest().history().id();
    }

    @Override
    public boolean isBootstrapping() {
        return pending.containsKey(1L);
    }

    /** Called on the snapshot thread, before the core learns of the snapshot. */
    public void onReceived(SnapshotInfo snapshot) {
        try {
            receivedSnapshots.put(snapshot.index(), read(snapshot));
        } catch (StorageException e) {
            // The snapshot is already published, so the receiver must not treat this failure as a failed write and
            // retry.
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    public void onReady(Ready ready, RaftCore core) {
        ready.snapshots().install().ifPresent(snapshot -> {
            pending.clear();
            committed = Objects.requireNonNull(receivedSnapshots.get(snapshot.index()), "installed but not received");
            committedIndex = snapshot.index();
            initialStores = committed.initialStores();
        });
        for (int i = 0; i < ready.entries().size(); i++) {
            EntryRun run = ready.entries().get(i);
            boolean mayFork = run.kind() == EntryKind.MEMBERSHIP;
            append(run, mayFork ? core.termAt(run.firstIndex() - 1) : run.term());
        }
        commit(ready.commitIndex());
        if (!receivedSnapshots.isEmpty()) {
            receivedSnapshots.headMap(ready.commitIndex(), true).clear();
        }
    }

    private void append(EntryRun run, long previousTerm) {
        if (hasPending()) {
            pending.tailMap(run.firstIndex(), true).clear();
        }
        for (long index = run.firstIndex(); run.kind() != EntryKind.COMMAND && index <= run.lastIndex(); index++) {
            if (index > committedIndex) {
                append(run, index, index == run.firstIndex() ? previousTerm : run.term());
            }
        }
        if (run.firstIndex() == 1) {
            initialStores = pending.getOrDefault(1L, committed).initialStores();
        }
        if (run.kind() == EntryKind.NO_OP && run.payload(run.firstIndex()).hasRemaining()) {
            holdingTerm = run.term();
        }
        // The commit record may lag, but leaders append these entries only after the first one is committed.
        boolean afterHold = run.kind() != EntryKind.NO_OP && run.term() == holdingTerm;
        if (afterHold || run.kind() == EntryKind.MEMBERSHIP) {
            commit(1);
        }
    }

    private void append(EntryRun run, long index, long previousTerm) {
        Optional<GroupState> next;
        try {
            next = latest().after(run, index, previousTerm);
        } catch (IllegalArgumentException _) {
            return; // the entry may never commit; if it does, the apply thread stops the node at this index
        }
        if (next.isPresent()) {
            pending.put(index, next.get());
            if (index == 1) {
                commit(soleInitialVoter ? 1 : 0);
            } else if (run.kind() == EntryKind.MEMBERSHIP) {
                commit(index);
            } else if (next.get().confirmed()) {
                commit(Objects.requireNonNullElse(pending.lowerKey(index), 0L));
            }
        }
    }

    private void commit(long index) {
        while (hasPending() && pending.firstKey() <= index) {
            committedIndex = pending.firstKey();
            committed = pending.pollFirstEntry().getValue();
        }
    }

    private GroupState read(SnapshotInfo snapshot) {
        try (SnapshotSource source =
                        storage.openSnapshot(snapshot.last()).orElseThrow(() -> new IOException("it is missing"));
                SnapshotContent.Opened content = SnapshotContent.open(new SnapshotStreams.Input(source))) {
            return ReplicatedState.parse(content.sections()).group();
        } catch (IOException e) {
            throw new StorageException("cannot read the feature levels of the " + snapshot + ": " + e.getMessage(), e);
        }
    }
}
