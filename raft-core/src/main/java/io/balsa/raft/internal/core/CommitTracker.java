package io.balsa.raft.internal.core;

/** Advances the leader's commit index, only ever to an entry of its own term (section 3.6.2, figure 3.7). */
final class CommitTracker {

    private final RaftCore core;
    private final RaftLog log;

    CommitTracker(RaftCore core) {
        this.core = core;
        this.log = core.log();
    }

    /**
     * "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm:
     * set commitIndex = N" (figure 3.1). The leader counts only its durable entries.
     *
     * @return whether the commit index advanced
     */
    boolean advance(Replicator replicator) {
        assert log.last().term() == core.currentTerm() : "a leader's log ends in its own term";

        if (log.commitIndex() == log.lastIndex()) {
            return false;
        }
        long stored = storedOnQuorum(replicator, log.durableIndex());
        if (stored <= log.commitIndex() || log.termAt(stored) != core.currentTerm()) {
            return false;
        }
        log.commitTo(stored);
        return true;
    }

    /** The highest index that a quorum has stored, if the leader's own log is durable up to {@code ownIndex}. */
    long storedOnQuorum(Replicator replicator, long ownIndex) {
        return Quorum.highestReached(
                log.membership(), id -> id.equals(core.self()) ? ownIndex : replicator.matchIndex(id));
    }

    /** Whether an entry of this term is committed. Until then the leader's commit index may be stale (section 6.4). */
    boolean hasCommittedInTerm() {
        return log.termAt(log.commitIndex()) == core.currentTerm();
    }
}
