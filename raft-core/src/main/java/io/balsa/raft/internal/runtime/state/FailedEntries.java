package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.internal.core.identity.History;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The {@link VerdictState} of the applied state, as it changes. Apply thread only, unless noted. */
final class FailedEntries {

    private final ResultHashes hashes;
    private final NavigableSet<Long> early = new TreeSet<>();
    private volatile long firstFailed;
    private long lastVerdict;
    private long forkIndex; // the last entry that the history shares with its parent

    FailedEntries(ResultHashes hashes) {
        this.hashes = hashes;
    }

    void onFailed(long index) {
        firstFailed = firstFailed == 0 ? index : firstFailed;
        early.add(index);
        updateHashes();
    }

    void onVerdict(long index, VerdictEntry.Verdict verdict) {
        assert early.containsAll(verdict.failed().keySet()) : "the state should have failed all of " + verdict;
        verdict.failed().keySet().forEach(early::remove);
        lastVerdict = index;
        updateHashes();
    }

    void onHistory(History history) {
        forkIndex = history.isForked() ? history.forks().getLast().shared().index() : 0;
        updateHashes();
    }

    /** A restore or a forced membership can leave a verdict behind in the old history, so a failure before the fork may stay early for good. */
    private void updateHashes() {
        hashes.setComparable(early.higher(forkIndex) == null);
    }

    /** Whether the state has failed this entry, whose verdict it has not reached. */
    boolean contains(long index) {
        return early.contains(index);
    }

    /** Called by any thread. */
    long firstFailed() {
        return firstFailed;
    }

    VerdictState capture() {
        return firstFailed == 0 ? VerdictState.NONE : new VerdictState(firstFailed, lastVerdict, List.copyOf(early));
    }

    void load(VerdictState stored) {
        firstFailed = stored.firstFailed();
        lastVerdict = stored.lastVerdict();
        early.clear();
        early.addAll(stored.early());
        updateHashes();
    }
}
