package io.balsa.raft.testkit.coverage;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import java.util.Map;
import java.util.TreeMap;

/** Counts election outcomes and leader changes. */
final class ElectionCounts {

    /** Whether a term had a winner, and whether candidates competed for a vote in it. */
    private static final class Term {
        private boolean hadLeader;
        private boolean contested;
    }

    private final Coverage coverage;
    private final long maxSyncNanos;
    private final Map<Long, Term> terms = new TreeMap<>();
    private long highestLeaderTerm;
    private boolean leaderLeftProposalsInFlight; // since the last election

    ElectionCounts(Coverage coverage, long maxSyncNanos) {
        this.coverage = coverage;
        this.maxSyncNanos = maxSyncNanos;
    }

    /** The highest term that has had a leader. */
    long highestLeaderTerm() {
        return highestLeaderTerm;
    }

    private Term term(long term) {
        return terms.computeIfAbsent(term, _ -> new Term());
    }

    /** Records that a voter refused a candidate because it had voted for another in this term. */
    void onContested(long term) {
        term(term).contested = true;
    }

    void onRoleChanged(WatchedServer server, CoreEvent.RoleChanged change, Iterable<WatchedServer> all) {
        boolean won = change.role() == RaftRole.LEADER && server.role != RaftRole.LEADER;
        if (server.candidacyTerm > 0
                && (change.role() != RaftRole.CANDIDATE || change.term() != server.candidacyTerm)) {
            if (!won) {
                coverage.count(Counter.ELECTIONS_LOST);
            }
            server.candidacyTerm = 0;
        }
        if (change.role() == RaftRole.CANDIDATE) {
            server.candidacyTerm = change.term();
        }
        if (server.role == RaftRole.LEADER && change.role() != RaftRole.LEADER) {
            // Exclude the other reasons to step down within a term: no longer being a voter, or a slow disk.
            if (change.term() == server.term && server.isVoter() && !server.waitsForDisk(maxSyncNanos)) {
                coverage.count(Counter.CHECK_QUORUM_STEP_DOWNS);
            }
            onLeadershipEnded(server);
        }
        if (won) {
            onWon(change.term(), all);
        }
        server.role = change.role();
        server.term = change.term();
    }

    /** A leader has stepped down or crashed. */
    void onLeadershipEnded(WatchedServer leader) {
        leaderLeftProposalsInFlight |= leader.hasProposalsInFlight();
        leader.lastProposedIndex = 0;
    }

    private void onWon(long term, Iterable<WatchedServer> all) {
        coverage.count(Counter.ELECTIONS_WON);
        term(term).hadLeader = true;
        boolean inFlight = leaderLeftProposalsInFlight;
        for (WatchedServer other : all) {
            // The previous leader might not have learned of the election yet.
            inFlight |=
                    other.role == RaftRole.LEADER && other.term == highestLeaderTerm && other.hasProposalsInFlight();
        }
        if (inFlight) {
            coverage.count(Counter.LEADER_CHANGES_IN_FLIGHT);
        }
        leaderLeftProposalsInFlight = false;
        highestLeaderTerm = Math.max(highestLeaderTerm, term);
    }

    /** Counts the split votes. They are known only at the end of the run, when no term can still get a leader. */
    void finish() {
        for (Term term : terms.values()) {
            if (term.contested && !term.hadLeader) {
                coverage.count(Counter.SPLIT_VOTES);
            }
        }
        terms.clear();
    }
}
