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
 * Checks the state that a server finds on restart: everything that was durable, followed by a prefix of the writes in
 * progress. If the newest snapshot conflicts with that log, only the snapshot remains. A new store is empty, or holds
 * the snapshot from which it was created.
 *
 * <p>After corruption the server may find less, a prefix of the log or only a snapshot, provided that it knows where
 * its log used to end.
 */
final class StartRules {

    private final ServerView view;
    private final CommittedLog committedLog;
    private final KnownEntries known;
    private final HardState state;
    private final LogPosition base;
    private final Optional<SnapshotInfo> snapshot;
    private final long storeId;
    private final LogPosition promised;
    private final LogMirror found;

    StartRules(
            ServerView view, CommittedLog committedLog, KnownEntries known, StoredState stored, List<EntryRun> runs) {
        this.view = view;
        this.committedLog = committedLog;
        this.known = known;
        state = stored.hardState();
        base = stored.base();
        snapshot = stored.snapshot();
        storeId = stored.identity().storeId();
        promised = stored.promised();
        requireCommitted();
        MembershipRows.Row initialMembership = new MembershipRows.Row(0, stored.initialMembership());
        found = new LogMirror(committedLog, initialMembership);
        found.beginAfter(base.index(), snapshot.map(MembershipRows.Row::of).orElse(initialMembership));
        for (EntryRun run : runs) {
            found.append(run, EntryHashes.of(run));
        }
    }

    private void requireCommitted() {
        snapshot.ifPresent(info -> committedLog.requireSnapshot(info, "the snapshot that " + view.id + " has found"));
        if (base.index() > covered() || base.term() != committedLog.termAt(base.index())) {
            throw new Violation(
                    "D6",
                    view.id + " has found a log that begins after " + base
                            + ", and no snapshot of the earlier entries");
        }
    }

    private long covered() {
        return snapshot.map(SnapshotInfo::index).orElse(0L);
    }

    /** Checks the recovered state and initializes the server's view with it. */
    void start() {
        view.end();
        if (!view.hasLived || view.store().id != storeId) {
            checkNew();
            view.beginStore(storeId);
        } else {
            checkState();
            checkSnapshot();
            checkLog();
        }
        if (found.lastTerm() > state.currentTerm() && found.last() > covered()) {
            throw new Violation("D6", view.id + " restarts in " + state + " with an entry of term " + found.lastTerm());
        }
        if (!found.hasCommitted(covered())) {
            throw new Violation("D6", view.id + " restarts with a log that is not that of " + snapshot);
        }
        view.writes.clear();
        view.store().reopened(state, found, snapshot);
        view.promised = promised;
        view.state = state;
        view.term = state.currentTerm();
        view.log.copyFrom(found);
        view.commitIndex = covered();
        view.isCorrupted = false;
        view.snapshots.begin(base.index());
        view.mayCampaign = view.hasVote();
        view.isUp = true;
        view.hasLived = true;
    }

    private void checkNew() {
        if (view.keepsTombstone) {
            checkState();
        }
        boolean isNew = found.last() == covered()
                && (view.keepsTombstone || state.votedFor().isEmpty());
        if (view.hasLived && !isNew) {
            throw new Violation(
                    "D7", view.id + " restarts with a new store, in " + state + " with " + found.last() + " entries");
        }
    }

    private void checkState() {
        HardState before = view.store().state();
        if (state.currentTerm() < before.currentTerm()) {
            throw new Violation("D1", view.id + " forgot term " + before.currentTerm() + " and restarts in " + state);
        }
        boolean sameTerm = state.currentTerm() == before.currentTerm();
        if (sameTerm && before.votedFor().isPresent() && !state.votedFor().equals(before.votedFor())) {
            throw new Violation("D2", view.id + " had " + before + " on its disk and restarts in " + state);
        }
        boolean known = state.equals(before) || isOfSnapshot();
        for (ServerView.Write write : view.writes) {
            known |= write.hardState().isPresent() && write.hardState().get().equals(state);
        }
        if (!known) {
            throw new Violation("D7", view.id + " restarts in " + state + ", which it never wrote");
        }
    }

    /** A store that drops its log for a snapshot of a later term adopts that term. */
    private boolean isOfSnapshot() {
        return snapshot.isPresent()
                && state.currentTerm() == snapshot.get().last().term()
                && state.votedFor().isEmpty();
    }

    private void checkSnapshot() {
        long before = view.store().covered();
        if (covered() < before && !view.isCorrupted) {
            throw new Violation("D1", view.id + " had a snapshot of " + before + " and restarts with " + snapshot);
        }
    }

    private void checkLog() {
        StoreView store = view.store();
        if (view.writes.stream().anyMatch(ServerView.Write::endsRepair)
                && !promised.equals(store.promisedWith(found))) {
            store.finishRepair();
        }
        long synced = store.log.last();
        boolean acknowledgedIsThere = store.hasAcknowledged(found);
        if (matchesRecovered(store.log)) {
            return;
        }
        List<ServerView.Write> writes = new ArrayList<>(view.writes);
        for (ServerView.Write write : writes) {
            if (write.install().isPresent()) {
                store.install(write.install().get());
                if (matchesRecovered(store.log)) {
                    return;
                }
            }
            for (int i = 0; i < write.runs().size(); i++) {
                store.hold(write.runs().get(i), write.hashes().get(i));
                if (matchesRecovered(store.log)) {
                    return;
                }
            }
        }
        if (!acknowledgedIsThere) {
            throw new Violation(
                    "D4",
                    view.id + " lost acknowledged entries; it restarts with " + found.last() + " and promises "
                            + promised);
        }
        throw new Violation(
                "D7",
                view.id + " had synced entries up to " + synced + " and restarts with " + found.last()
                        + ", which neither later writes nor corruption explain; it promises "
                        + promised);
    }

    /**
     * Whether the recovered state is consistent with this earlier log, allowing for corruption. The store then still
     * counts for the lost entries until it is repaired.
     */
    private boolean matchesRecovered(LogMirror held) {
        StoreView store = view.store();
        if (view.isCorrupted) {
            boolean isLeft = matchesOlderVersion(held);
            if (isLeft && isUnderRepair()) {
                store.damaged(promised, held);
            }
            return isLeft;
        }
        return promised.equals(store.promisedWith(found)) && isWhole(held);
    }

    private boolean isUnderRepair() {
        return !found.position().isAtLeastAsUpToDateAs(promised);
    }

    /**
     * Whether the recovered log is an older version of this one: entries before the corruption may have been
     * overwritten by records after it. The server did once hold that log, and a leader will overwrite it again.
     */
    private boolean matchesOlderVersion(LogMirror held) {
        boolean logIsEmpty = found.last() == covered() && base.index() == covered();
        boolean beginning = known.has(found.last(), found.lastTerm(), found.hashAt(found.last()));
        return (logIsEmpty
                        || (beginning
                                && (base.index() <= covered() || view.store().mayBeginAfter(base.index()))))
                && promised.isAtLeastAsUpToDateAs(held.position())
                && promised.isAtLeastAsUpToDateAs(view.store().promisedWith(found));
    }

    private boolean isWhole(LogMirror held) {
        if (!held.hasCommitted(covered())) {
            return found.last() == covered() && base.index() == covered();
        }
        if (!held.isSameAs(found)) {
            return false;
        }
        if (!view.store().mayBeginAfter(base.index())) {
            throw new Violation(
                    "D7", view.id + " restarts with a log that begins after " + base + ", which was never compacted");
        }
        return true;
    }
}
