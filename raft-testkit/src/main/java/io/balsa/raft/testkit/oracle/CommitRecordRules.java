package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;

/** Checks the commit records that one server writes and reads (D10). */
final class CommitRecordRules {

    private final ServerView view;
    private final CommittedLog committedLog;
    private long hardStateReady; // the Ready with a term or vote that the core does not know to be durable; otherwise 0
    private long minIndex; // a record below this index is outdated

    CommitRecordRules(ServerView view, CommittedLog committedLog) {
        this.view = view;
        this.committedLog = committedLog;
    }

    /** The server must start with the recorded entries committed, if it has them. D1 and D5 then protect those entries. */
    void onRead(CommitRecord record) {
        hardStateReady = 0;
        minIndex = 0;
        requireCommitted(record);
        if (view.log.matchesCommittedUpTo(record.committed().index())) {
            view.commitIndex = Math.max(view.commitIndex, record.committed().index());
        }
    }

    void onStep(Input input) {
        if (input instanceof Input.Persisted persisted && persisted.number() >= hardStateReady) {
            hardStateReady = 0;
        }
    }

    void onReady(RaftCore core, Ready ready) {
        hardStateReady = ready.hardState().isPresent() ? ready.number() : hardStateReady;
        long index = Math.min(ready.commitIndex(), core.durableIndex());
        if (hardStateReady == 0 && index > view.store().snapshotIndex()) {
            minIndex = index;
        }
    }

    void onWritten(CommitRecord record) {
        requireCommitted(record);
        long index = record.committed().index();
        require(view.store().holds(index, committedLog.hashAt(index)), record, "that entry is not on its disk");
        require(
                committedLog.wasCommittedBy(view.store().term(), index),
                record,
                "the term of that commit is not on its disk");
        require(index >= minIndex, record, "it could record a later entry");
    }

    private void requireCommitted(CommitRecord record) {
        LogPosition last = record.committed();
        require(
                last.index() <= committedLog.size() && committedLog.termAt(last.index()) == last.term(),
                record,
                "that entry is not committed");
        require(record.contradictedEnd().equals(LogPosition.ZERO), record, "no leader lacks a committed entry");
    }

    private void require(boolean holds, CommitRecord record, String objection) {
        if (!holds) {
            throw new Violation("D10", view.id + " has " + record + ", but " + objection);
        }
    }
}
