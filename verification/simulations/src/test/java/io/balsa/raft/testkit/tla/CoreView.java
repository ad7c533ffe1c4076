package io.balsa.raft.testkit.tla;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;

/** The part of a core's state that the specification has too. There, learners and pre-candidates are followers. */
record CoreView(String role, long term, Optional<NodeId> vote, LogPosition last, long commit, boolean underRepair) {

    static CoreView of(RaftCore core) {
        String role = switch (core.role()) {
            case LEADER -> "leader";
            case CANDIDATE -> "candidate";
            default -> "follower";
        };
        LogPosition last = new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
        return new CoreView(role, core.currentTerm(), core.votedFor(), last, core.commitIndex(), core.isUnderRepair());
    }

    /** The state in which a core should start. Its first step shows whether it did. */
    static CoreView of(StoredState stored) {
        long term = Math.max(stored.hardState().currentTerm(), stored.last().term());
        return new CoreView(
                "follower",
                term,
                stored.hardState()
                        .votedFor()
                        .filter(any -> term == stored.hardState().currentTerm()),
                stored.last(),
                stored.snapshot().map(SnapshotInfo::index).orElse(0L),
                !stored.last().isAtLeastAsUpToDateAs(stored.promised()));
    }

    boolean leads() {
        return role.equals("leader");
    }

    boolean follows() {
        return role.equals("follower");
    }

    CoreView with(LogPosition newLast, long newCommit) {
        return new CoreView(role, term, vote, newLast, newCommit, underRepair);
    }

    List<Object> tuple() {
        return List.of(role, term, vote, last, commit, underRepair);
    }
}
