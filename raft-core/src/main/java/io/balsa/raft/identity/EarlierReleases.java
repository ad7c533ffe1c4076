package io.balsa.raft.identity;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.storage.LogPosition;
import java.util.Map;
import java.util.Optional;

/**
 * What differs if an earlier release wrote the first entry, or created this store. Such an entry names no store, so every seat is empty until
 * the first membership entry. These rules narrow that window, and cannot close it: an unmarked store that is not self-managed campaigns
 * without them.
 *
 * <p>Both rules prevent the same loss. Nodes 1 and 2 commit a write while node 3 has only the first entry. Node 2 is wiped. Nothing tells
 * node 3 that the vote of node 2 comes from another store, so node 3 must hear from <em>every</em> voter that none is ahead of it.
 */
final class EarlierReleases {

    private final ServerFacts server;
    private final Map<NodeId, LogPosition> logEnds =
            new SmallMap<>(); // of the initial voters that have confirmed the seat
    private boolean hasOriginalStore; // without one, every log may be a partial copy

    EarlierReleases(ServerFacts server) {
        this.server = server;
    }

    private boolean namesNoStore() {
        return server.membershipIndex() == 0 && server.initialStores().isEmpty();
    }

    // --- a marked store ---

    void onConfirmed(Seats.Confirmation confirmation) {
        if (namesNoStore() && server.membership().isVoter(confirmation.voter())) {
            logEnds.put(confirmation.voter(), confirmation.last());
            hasOriginalStore |= confirmation.eitherIsOriginal();
        }
    }

    /** No single voter can vouch for the seat, because the log names no voter's store. All the others must do so. */
    boolean confirmsSeat() {
        if (!namesNoStore()) {
            return false;
        }
        if (server.membership().voters().size() == 1) {
            // A lone voter that has copied its entries from a later member has not voted in that member's term.
            return server.votedFor().equals(Optional.of(server.self()));
        }
        return hasOriginalStore && server.membership().voters().stream().allMatch(this::isKnownNotAhead);
    }

    private boolean isKnownNotAhead(NodeId voter) {
        LogPosition end = logEnds.get(voter);
        return voter.equals(server.self()) || (end != null && server.last().isAtLeastAsUpToDateAs(end));
    }
}
