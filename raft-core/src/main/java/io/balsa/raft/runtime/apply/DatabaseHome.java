package io.balsa.raft.runtime.apply;

import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Takes a {@link Database} through its startup phases, and commits its transactions.
 *
 * @param currentTerm the node's term, published no later than the commit index
 */
public record DatabaseHome(
        Database database, ApplyAgent.State state, CommittedEntries committed, LongSupplier currentTerm)
        implements StateHome {

    @Override
    public boolean hasTransactions() {
        return true;
    }

    @Override
    public boolean resume() {
        boolean confirmed = database.phase() == Database.Phase.RESUME;
        if (confirmed) {
            database.resume(state);
        }
        return confirmed;
    }

    @Override
    public boolean isReady() {
        return database.phase() == Database.Phase.READY;
    }

    @Override
    public boolean mustPrepare(EntryLoads loads) {
        return switch (database.phase()) {
            case REBUILD -> true;
            case VERIFY -> !loads.isAwaited() && committed.loadableIndex() >= database.unverifiedIndex();
            case RESUME, READY -> state.quarantine().isImposed() && !database.isSavedAsQuarantined();
        };
    }

    @Override
    public int prepare(EntryLoads loads) {
        if (database.phase() == Database.Phase.VERIFY) {
            return verify(loads);
        }
        if (database.phase() == Database.Phase.REBUILD) {
            database.clear();
            onRestored();
            return 1;
        }
        if (mustPrepare(loads)) {
            commit(); // records the quarantine
            return 1;
        }
        return 0;
    }

    /** Compares the database's position with the repaired log, once that index is committed and durable. */
    private int verify(EntryLoads loads) {
        List<EntryRun> runs = loads.take();
        if (!runs.isEmpty()) {
            database.verify(runs.get(0).term());
            return 1;
        }
        if (mustPrepare(loads)) {
            loads.request(database.unverifiedIndex(), database.unverifiedIndex());
        }
        return 0;
    }

    /** A database must not overtake the local log: after a crash, the log could not confirm its position. */
    @Override
    public long applicableIndex(long commitIndex) {
        return Math.min(commitIndex, committed.loadableIndex());
    }

    @Override
    public void commit() {
        database.commit(state, currentTerm.getAsLong());
    }

    @Override
    public void onRestored() {
        database.commitRebuilt(state, currentTerm.getAsLong());
    }
}
