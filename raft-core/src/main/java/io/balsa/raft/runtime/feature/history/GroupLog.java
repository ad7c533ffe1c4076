package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.runtime.snapshot.SnapshotContent;
import io.balsa.raft.runtime.snapshot.SnapshotStreams;
import io.balsa.raft.runtime.state.GroupState;
import io.balsa.raft.runtime.state.ReplicatedState;
import io.balsa.raft.runtime.state.SavedState;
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

/**
 * Tracks the {@link GroupState} along this node's log: what is known to be committed, and what a leader may still overwrite. Runs on
 * the consensus thread, because a message must be admitted or refused before anything is applied.
 */
public final class GroupLog {

    private static final int SCAN_BYTES = 1 << 20;

    private final Storage storage;
    private final boolean soleInitialVoter;
    private final NavigableMap<Long, GroupState> pending = new TreeMap<>();
    private final NavigableMap<Long, GroupState> receivedSnapshots = new ConcurrentSkipListMap<>();
    private GroupState committed = GroupState.BASELINE;
    private long committedIndex;
    private SortedMap<NodeId, Long> initialStores = Collections.emptySortedMap();
    private long holdingTerm; // its leader appends no command before the first entry is committed

    /** Recovers the state from a resuming database, or else the newest snapshot, and the entries after it. */
    public GroupLog(Storage storage, StoredState stored, Optional<SavedState> resumed) {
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
        initialStores = initialStoresOf(committed);
        while (last.index() < stored.last().index()) {
            List<EntryRun> runs = storage.read(last.index() + 1, stored.last().index(), SCAN_BYTES);
            if (runs.isEmpty()) {
                throw new StorageException(
                        "the storage reported entries up to " + stored.last() + " but returned none after " + last);
            }
            for (EntryRun run : runs) {
                append(run, last.term());
                last = run.lastPosition();
            }
        }
    }

    /** Applies the evidence that the store saved while it was empty. A log that ends after its first entry proves no commit. */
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

    /** The stores that the first entry names. A snapshot has them only until the first membership entry, which repeats them. */
    public SortedMap<NodeId, Long> initialStores() {
        return initialStores;
    }

    private static SortedMap<NodeId, Long> initialStoresOf(GroupState state) {
        return state.history().upgraded() ? Collections.emptySortedMap() : state.enrolled();
    }

    /** The committed library level, given a commit index that no Ready has reported yet. */
    public int libraryLevelAt(long commitIndex) {
        Map.Entry<Long, GroupState> newer = pending.floorEntry(commitIndex);
        return (newer == null ? committed : newer.getValue()).levels().library();
    }

    /** A pause counts from when it is appended, and a resumption from when it is committed. */
    public boolean isPolicyPaused() {
        return committed.policyPaused() || latest().policyPaused();
    }

    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Whether the history id at the end of the log can no longer be overwritten. */
    public boolean isEstablished() {
        return committed.history().exists()
                && committed.history().id() == latest().history().id();
    }

    /** Whether the first entry chooses a history id and is not known to be committed. */
    public boolean isBootstrapping() {
        return pending.containsKey(1L);
    }

    /** Called on the snapshot thread, before the core learns of the snapshot. */
    public void onReceived(SnapshotInfo snapshot) {
        try {
            receivedSnapshots.put(snapshot.index(), read(snapshot));
        } catch (StorageException e) {
            // The snapshot is already published, so the receiver must not retry it as it would a failed write.
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    void onReady(Ready ready, RaftCore core) {
        ready.snapshots().install().ifPresent(snapshot -> {
            pending.clear();
            committed = Objects.requireNonNull(receivedSnapshots.get(snapshot.index()), "installed but not received");
            committedIndex = snapshot.index();
            initialStores = initialStoresOf(committed);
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
            initialStores = initialStoresOf(pending.getOrDefault(1L, committed));
        }
        if (run.kind() == EntryKind.NO_OP && run.payload(run.firstIndex()).hasRemaining()) {
            holdingTerm = run.term();
        }
        // The commit index is not stored, but leaders append these entries only after the first one is committed.
        boolean afterHold = run.kind() != EntryKind.NO_OP && run.term() == holdingTerm;
        if (afterHold || run.kind() == EntryKind.MEMBERSHIP) {
            commit(1);
        }
    }

    private void append(EntryRun run, long index, long previousTerm) {
        Optional<GroupState> next;
        try {
            next = latest().after(run, index, previousTerm);
        } catch (IllegalArgumentException unknown) {
            return; // it may never commit; if it does, the apply thread stops the node there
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
