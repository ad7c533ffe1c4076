package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import java.util.Optional;

/**
 * Checks a server's invariants, within one state and between consecutive states. It runs after every step when
 * assertions are enabled. The simulator checks the invariants that span servers.
 */
final class Invariants {

    private final RaftCore core;
    private final RaftLog log;
    private long term;
    private Optional<NodeId> vote;
    private RaftRole role;
    private long commitIndex;
    private long lastIndex;

    Invariants(RaftCore core) {
        this.core = core;
        this.log = core.log();
        term = core.currentTerm();
        vote = core.votedFor();
        role = core.role();
        commitIndex = log.commitIndex();
        lastIndex = log.lastIndex();
    }

    /** Returns true, for use in an {@code assert}, or throws {@link SafetyViolation}. */
    boolean hold() {
        checkState();
        checkTransition();
        remember();
        return true;
    }

    private void checkState() {
        check(log.baseIndex() <= log.commitIndex(), "the commit index is below the log's base");
        check(log.commitIndex() <= log.lastIndex(), "the commit index is past the end of the log");
        check(log.durableIndex() <= log.lastIndex(), "the durable index is past the end of the log");
        check(log.last().term() <= core.currentTerm(), "an entry's term is above the current term");
        check(log.membershipIndex() <= log.lastIndex(), "the membership index is past the end of the log");
        check(!log.awaitsAppliedNeedlessly(), "the log waits for an applied entry that it has regained");
        if (core.role() == RaftRole.LEADER) {
            check(log.last().term() == core.currentTerm(), "the leader has no entry of its own term");
            check(core.votedFor().equals(Optional.of(core.self())), "the leader did not vote for itself");
        }
        if (core.role() == RaftRole.LEADER || core.role() == RaftRole.CANDIDATE) {
            check(!core.electionTimer().isExpedited(), "a candidate or leader has an expedited campaign pending");
        }
        if (core.role() == RaftRole.CANDIDATE) {
            check(core.votedFor().equals(Optional.of(core.self())), "the candidate did not vote for itself");
        }
    }

    private void checkTransition() {
        check(core.currentTerm() >= term, "the term decreased");
        check(log.commitIndex() >= commitIndex, "the commit index decreased");
        if (core.currentTerm() == term) {
            check(vote.isEmpty() || core.votedFor().equals(vote), "a vote was changed within a term");
            if (role == RaftRole.LEADER && core.role() == RaftRole.LEADER) {
                check(log.lastIndex() >= lastIndex, "a leader's log got shorter");
            }
        }
    }

    private void remember() {
        term = core.currentTerm();
        vote = core.votedFor();
        role = core.role();
        commitIndex = log.commitIndex();
        lastIndex = log.lastIndex();
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            throw new SafetyViolation(
                    "node " + core.self().value() + " in term " + core.currentTerm() + ": " + violation + " (commit "
                            + log.commitIndex() + ", last " + log.last() + ", durable " + log.durableIndex() + ")");
        }
    }
}
