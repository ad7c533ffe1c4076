package io.balsa.raft.internal.feature.verdict;

import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Resignation;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Verdict;
import io.balsa.raft.internal.runtime.state.Verdicts;
import io.balsa.raft.storage.EntryRun;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The verdicts in this node's log that are not known to be committed, and the resignations. Consensus thread only. */
public final class VerdictLog {

    private final NavigableMap<Long, Verdict> uncommitted = new TreeMap<>(); // by their own indexes
    private final NavigableMap<Long, Long> resignations =
            new TreeMap<>(); // by term, the last index that its leader has shown

    /** Sees the stored log at startup, and then every run that may hold such an entry or replace one. */
    public void onAppended(EntryRun run) {
        if (hasUncommitted()) {
            uncommitted.tailMap(run.firstIndex(), true).clear();
        }
        if (GroupState.isUnchangedBy(run)) {
            return;
        }
        for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
            switch (entryAt(run, index).orElse(null)) {
                case Verdict verdict -> uncommitted.put(index, verdict);
                case Resignation resignation -> add(resignation); // it is true even if it never commits
                case null -> {}
            }
        }
    }

    private static Optional<VerdictEntry> entryAt(EntryRun run, long index) {
        try {
            return VerdictEntry.at(run, index);
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // it may never commit; if it does, the apply thread stops the node there
        }
    }

    private void add(Resignation resignation) {
        resignation.terms().forEach(term -> resignations.merge(term, resignation.shownIndex(), Math::min));
    }

    void onSnapshotInstalled() {
        uncommitted.clear();
    }

    /** Passes on the verdicts up to this index, and returns whether there were any. */
    boolean commit(long commitIndex, Verdicts verdicts) {
        boolean hasAny = false;
        while (hasUncommitted() && uncommitted.firstKey() <= commitIndex) {
            verdicts.onCommitted(
                    uncommitted.firstKey(), uncommitted.pollFirstEntry().getValue());
            hasAny = true;
        }
        return hasAny;
    }

    boolean hasUncommitted() {
        return !uncommitted.isEmpty();
    }

    /** The last entry before any that an uncommitted verdict names. */
    long limit() {
        long limit = Long.MAX_VALUE;
        if (hasUncommitted()) {
            for (Verdict verdict : uncommitted.values()) {
                limit = Math.min(limit, verdict.failed().firstKey() - 1);
            }
        }
        return limit;
    }

    /** Whether the leader of this term has resigned before it showed this entry. */
    boolean hasResignedBefore(long term, long index) {
        return resignations.getOrDefault(term, index) < index;
    }

    void forgetBefore(long term) {
        if (!resignations.isEmpty()) {
            resignations.headMap(term).clear();
        }
    }
}
