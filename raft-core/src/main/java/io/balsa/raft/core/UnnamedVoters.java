package io.balsa.raft.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Confirms the seat of a marked store whose log names no store at all, because an earlier release wrote the first entry. No single
 * voter can vouch for the seat then, so all the others must (ADR 25).
 */
final class UnnamedVoters {

    private final RaftCore core;
    private final RaftLog log;
    private final Map<NodeId, LogPosition> logEnds =
            new TreeMap<>(); // of the initial voters that have confirmed the seat

    UnnamedVoters(RaftCore core) {
        this.core = core;
        log = core.log();
    }

    void onSeatConfirmed(Input.SeatConfirmed confirmation) {
        if (log.namesNoStore() && log.membership().isVoter(confirmation.voter())) {
            logEnds.put(confirmation.voter(), confirmation.last());
        }
    }

    boolean confirmSeat() {
        if (!log.namesNoStore()) {
            return false;
        }
        if (log.membership().voters().size() == 1) {
            // A lone voter that has copied its entries from a later member has not voted in that member's term.
            return core.votedFor().equals(Optional.of(core.self()));
        }
        if (!allOthers(logEnds::containsKey)) {
            return false;
        }
        // A voter that is ahead may be unable to campaign. An empty voter may have lost its disk, so it must not
        // outvote that voter.
        return allOthers(this::isNotAhead)
                || Quorum.reached(
                        log.membership(),
                        id -> id.equals(core.self())
                                || (isNotAhead(id) && logEnd(id).index() > 0));
    }

    private boolean allOthers(Predicate<NodeId> passes) {
        return log.membership().voters().stream().allMatch(id -> id.equals(core.self()) || passes.test(id));
    }

    private boolean isNotAhead(NodeId voter) {
        return log.last().isAtLeastAsUpToDateAs(logEnd(voter));
    }

    private LogPosition logEnd(NodeId voter) {
        return logEnds.getOrDefault(voter, LogPosition.ZERO);
    }
}
