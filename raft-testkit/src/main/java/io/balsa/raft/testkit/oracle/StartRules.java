package io.balsa.raft.testkit.oracle;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks the state that a server recovers on restart: everything that was durable, followed by a prefix of the writes
 * in progress. If the newest snapshot conflicts with that log, only the snapshot remains. A new store is empty, or
 * holds the snapshot from which it was created.
 *
 * <p>After corruption the server may recover only a prefix of the log or only a snapshot, provided that it knows where
 * its log used to end.
 */
final class StartRules {

    private final ServerView view;
    private final CommittedLog committedLog;
    private final KnownEntries knownEntries;
    private final HardState state;
    private final LogPosition base;
    private final Optional<SnapshotInfo> snapshot;
    private final long storeId;
    private final LogPosition promisedEnd;
    private final LogMirror recoveredLog;

    StartRules(
            ServerView view,
            CommittedLog committedLog,
            KnownEntries knownEntries,
            StoredState stored,
            List<EntryRun> runs) {
        this.view = view;
        this.committedLog = committedLog;
        this.knownEntries = knownEntries;
        state = stored.hardState();
        base = stored.base();
        snapshot = stored.snapshot();
        storeId = stored.identity().storeId();
        promisedEnd = stored.promised();
        requireCommitted();
        LoggedMemberships.Entry initialMembership =
                new LoggedMemberships.Entry(0, InitialStores.initialMembershipOf(stored));
        recoveredLog = new LogMirror(committedLog, initialMembership);
        recoveredLog.resetToSnapshot(
                base.index(), snapshot.map(LoggedMemberships.Entry::of).orElse(initialMembership));
        for (EntryRun run : runs) {
            recoveredLog.append(run, EntryHashes.of(run));
        }
    }

    private void requireCommitted() {
        snapshot.ifPresent(info -> committedLog.requireSnapshot(info, "the snapshot that " + view.id + " has found"));
        if (base.index() > snapshotIndex() || base.term() != committedLog.termAt(base.index())) {
            throw new Violation(
                    "D6",
                    view.id + " has found a log that begins after " + base
                            + ", and no snapshot of the earlier entries");
        }
    }

    private long snapshotIndex() {
        return snapshot.map(SnapshotInfo::index).orElse(0L);
    }

    /** Checks the recovered state and initializes the server's view with it. */
    void start() {
        view.onStopped();
        if (!view.hasStarted || view.store().id != storeId) {
            checkNewStore();
            view.replaceStore(storeId);
        } else if (view.isRolledBack) {
            view.store().onRolledBack();
        } else {
            checkHardState();
            checkSnapshot();
            checkLog();
        }
        if (recoveredLog.lastTerm() > state.currentTerm() && recoveredLog.last() > snapshotIndex()) {
            throw new Violation(
                    "D6", view.id + " restarts in " + state + " with an entry of term " + recoveredLog.lastTerm());
        }
        if (!recoveredLog.matchesCommittedUpTo(snapshotIndex())) {
            throw new Violation("D6", view.id + " restarts with a log that conflicts with " + snapshot);
        }
        view.writes.clear();
        view.store().onReopened(state, recoveredLog, snapshot);
        view.promisedEnd = promisedEnd;
        view.state = state;
        view.term = state.currentTerm();
        view.log.copyFrom(recoveredLog);
        view.commitIndex = snapshotIndex();
        view.suspectSnapshotIndex = view.isCorrupted ? snapshotIndex() : view.suspectSnapshotIndex;
        view.isCorrupted = false;
        view.isRolledBack = false;
        view.losses.onStart();
        view.snapshots.onStart(base.index());
        view.mayCampaign = view.considersItselfVoter();
        view.isUp = true;
        view.hasStarted = true;
    }

    private void checkNewStore() {
        if (view.keepsVoteWhenDeleted) {
            checkHardState();
        }
        boolean isNew = recoveredLog.last() == snapshotIndex()
                && (view.keepsVoteWhenDeleted || state.votedFor().isEmpty());
        if (view.hasStarted && !isNew) {
            throw new Violation(
                    "D7",
                    view.id + " restarts with a new store, in " + state + " with " + recoveredLog.last() + " entries");
        }
    }

    private void checkHardState() {
        HardState before = view.store().state();
        if (state.currentTerm() < before.currentTerm()) {
            throw new Violation("D1", view.id + " forgot term " + before.currentTerm() + " and restarts in " + state);
        }
        boolean sameTerm = state.currentTerm() == before.currentTerm();
        if (sameTerm && before.votedFor().isPresent() && !state.votedFor().equals(before.votedFor())) {
            throw new Violation("D2", view.id + " had " + before + " on its disk and restarts in " + state);
        }
        boolean wasWritten = state.equals(before) || hasAdoptedSnapshotTerm();
        for (ServerView.Write write : view.writes) {
            wasWritten |=
                    write.hardState().isPresent() && write.hardState().get().equals(state);
        }
        if (!wasWritten) {
            throw new Violation("D7", view.id + " restarts in " + state + ", which it never wrote");
        }
    }

    /** A store that drops its log for a snapshot of a later term adopts that term. */
    private boolean hasAdoptedSnapshotTerm() {
        return snapshot.isPresent()
                && state.currentTerm() == snapshot.get().last().term()
                && state.votedFor().isEmpty();
    }

    private void checkSnapshot() {
        long before = view.store().snapshotIndex();
        view.isCorrupted |= snapshotIndex() < before && before == view.suspectSnapshotIndex;
        if (snapshotIndex() < before && !view.isCorrupted) {
            throw new Violation("D1", view.id + " had a snapshot of " + before + " and restarts with " + snapshot);
        }
    }

    private void checkLog() {
        StoreView store = view.store();
        // A pending write that begins or ends a repair may have reached the disk. If so, the promised end has changed.
        boolean mayHaveEnded = view.writes.stream().anyMatch(ServerView.Write::endsRepair);
        if (isUnderRepair()
                && view.writes.stream().anyMatch(write -> write.repair().equals(Optional.of(promisedEnd)))) {
            store.beginRepair(promisedEnd);
        } else if (mayHaveEnded && !promisedEnd.equals(store.expectedPromisedEnd(recoveredLog))) {
            store.finishRepair();
        }
        long synced = store.log.last();
        boolean keepsAcknowledged = store.keepsAcknowledgedEntries(recoveredLog);
        if (matchesRecovered(store.log)) {
            return;
        }
        List<ServerView.Write> writes = new ArrayList<>(view.writes);
        for (ServerView.Write write : writes) {
            if (!mayHaveEnded) {
                write.repair().ifPresent(store::beginRepair); // durable no later than the entries after it
            }
            if (write.install().isPresent()) {
                store.install(write.install().get());
                if (matchesRecovered(store.log)) {
                    return;
                }
            }
            for (int i = 0; i < write.runs().size(); i++) {
                store.write(write.runs().get(i), write.hashes().get(i));
                if (matchesRecovered(store.log)) {
                    return;
                }
            }
        }
        if (!keepsAcknowledged) {
            throw new Violation(
                    "D4",
                    view.id + " lost acknowledged entries; it restarts with " + recoveredLog.last() + " and promises "
                            + promisedEnd);
        }
        throw new Violation(
                "D7",
                view.id + " had synced entries up to " + synced + " and restarts with " + recoveredLog.last()
                        + ", which neither later writes nor corruption explain; it promises "
                        + promisedEnd);
    }

    /**
     * Whether the recovered state is consistent with this earlier log, allowing for corruption. After corruption, the
     * store still counts towards the quorums of the lost entries until it is repaired.
     */
    private boolean matchesRecovered(LogMirror earlierLog) {
        StoreView store = view.store();
        if (view.isCorrupted) {
            boolean matches = matchesOlderVersion(earlierLog);
            if (matches && isUnderRepair()) {
                store.onCorrupted(promisedEnd, earlierLog);
            }
            return matches;
        }
        return promisedEnd.equals(store.expectedPromisedEnd(recoveredLog)) && matchesWithoutLoss(earlierLog);
    }

    private boolean isUnderRepair() {
        return !recoveredLog.position().isAtLeastAsUpToDateAs(promisedEnd);
    }

    /**
     * Whether the recovered log is an older version of {@code earlierLog}, and the recovered promised end covers the
     * lost entries. Corruption may destroy the records that overwrote some entries, so that the overwritten entries
     * reappear. That is safe: the server once held that log, and a leader will overwrite it again.
     */
    private boolean matchesOlderVersion(LogMirror earlierLog) {
        boolean logIsEmpty = recoveredLog.last() == snapshotIndex() && base.index() == snapshotIndex();
        boolean isKnownLog = knownEntries.has(
                recoveredLog.last(), recoveredLog.lastTerm(), recoveredLog.hashAt(recoveredLog.last()));
        return (logIsEmpty
                        || (isKnownLog
                                && (base.index() <= snapshotIndex()
                                        || view.store().mayBeginAfter(base.index()))))
                && promisedEnd.isAtLeastAsUpToDateAs(earlierLog.position())
                && promisedEnd.isAtLeastAsUpToDateAs(view.store().expectedPromisedEnd(recoveredLog));
    }

    private boolean matchesWithoutLoss(LogMirror earlierLog) {
        if (!earlierLog.matchesCommittedUpTo(snapshotIndex())) {
            return recoveredLog.last() == snapshotIndex() && base.index() == snapshotIndex();
        }
        if (!earlierLog.isSameAs(recoveredLog)) {
            return false;
        }
        if (!view.store().mayBeginAfter(base.index())) {
            throw new Violation(
                    "D7", view.id + " restarts with a log that begins after " + base + ", which was never compacted");
        }
        return true;
    }
}
