package io.balsa.raft.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Confirms the seat of a marked store whose log names no store at all, because an earlier release wrote the first entry. No single
 * voter can vouch for the seat then, so all the others must (ADR 25).
 */
final class UnnamedVoters {

    private final RaftCore core;
    private final RaftLog log;
    private final Map<NodeId, LogPosition> logEnds =
            new TreeMap<>(); // of the initial voters that have confirmed the seat
    private boolean hasOriginalStore; // without one, every log may be a partial copy

    UnnamedVoters(RaftCore core) {
        this.core = core;
        log = core.log();
    }

    void onSeatConfirmed(Input.SeatConfirmed confirmation) {
        if (log.namesNoStore() && log.membership().isVoter(confirmation.voter())) {
            logEnds.put(confirmation.voter(), confirmation.last());
            hasOriginalStore |= confirmation.eitherIsOriginal();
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
        return hasOriginalStore && log.membership().voters().stream().allMatch(this::isKnownNotAhead);
    }

    /** Any voter may have lost its disk, so a majority must not outvote the voter with the longest log. */
    private boolean isKnownNotAhead(NodeId voter) {
        LogPosition end = logEnds.get(voter);
        return voter.equals(core.self()) || (end != null && log.last().isAtLeastAsUpToDateAs(end));
    }
}
