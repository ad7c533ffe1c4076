package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether a candidate whose timer has expired keeps its term, and repeats its requests (ADR 124).
 *
 * <p>A voter replies only after a sync. If that takes longer than an election timeout, a candidate that starts a new term discards
 * the vote that is on its way, and costs the voter another sync, so no election ever ends. A new term helps only if votes have gone
 * to another candidate. A lost message or a restarted voter needs just another request.
 */
final class VoteWait {

    private final RaftCore core;
    private final long startedNanos;
    private final Set<NodeId> refusers = new TreeSet<>();
    private boolean hasRival;
    private boolean extended;

    VoteWait(RaftCore core) {
        this.core = core;
        startedNanos = core.nowNanos();
    }

    void onRefusal(NodeId voter) {
        refusers.add(voter);
    }

    void onRival() {
        hasRival = true;
    }

    /** A refuser that campaigns may have voted for a rival that has died since. */
    void onPreVote(NodeId sender) {
        hasRival |= refusers.contains(sender);
    }

    /** Called when the timer expires. Returns whether to wait for another timeout. */
    boolean extend() {
        extended = isWorthwhile();
        return extended;
    }

    /** Whether the next term was put off for a reason that no longer holds. */
    boolean isOverdue() {
        return extended && !isWorthwhile();
    }

    /** A refusal alone ends only the first election, because a voter whose log is under repair refuses in every term. */
    boolean isWorthwhile() {
        return !hasRival
                && (refusers.isEmpty() || core.electionTimer().isProtracted())
                && core.nowNanos() - startedNanos < core.settings().options().voteWaitNanos();
    }
}
