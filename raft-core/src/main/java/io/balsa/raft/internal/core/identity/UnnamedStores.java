package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.storage.LogPosition;
import java.util.Map;
import java.util.Optional;

/**
 * What differs if an earlier release wrote the first entry, or created this store. Such an entry names no store, so every seat is empty until
 * the first membership entry. These rules narrow that window, and cannot close it: an unmarked store that is not self-managed campaigns
 * without them, and a confirmation may predate a write.
 *
 * <p>Both rules prevent the same loss. Nodes 1 and 2 commit a write while node 3 has only the first entry. Node 2 is wiped. Nothing tells
 * node 3 that the vote of node 2 comes from another store, so node 3 must hear from <em>every</em> voter that none is ahead of it.
 */
final class UnnamedStores {

    private final ServerFacts server;
    private final Map<NodeId, LogPosition> logEnds =
            new SmallMap<>(); // of the initial voters that have confirmed the seat
    private boolean hasOriginalStore; // without one, every log may be a partial copy

    UnnamedStores(ServerFacts server) {
        this.server = server;
    }

    private boolean namesNoStore() {
        return server.membershipIndex() == 0 && server.initialStores().isEmpty();
    }

    // --- a marked store ---

    void onConfirmed(VoterIdentities.Confirmation confirmation) {
        if (namesNoStore() && server.membership().isVoter(confirmation.voter())) {
            logEnds.put(confirmation.voter(), confirmation.last());
            hasOriginalStore |= confirmation.eitherIsOriginal();
        }
    }

    /**
     * No single voter can vouch for the seat, because the log names no voter's store. All the others must do so, and one store must have taken
     * part in the bootstrap. Otherwise three partial copies could elect a leader, while a later member holds the write.
     *
     * <p>That store need not be the candidate's, so a late starter can lead. Nodes 2 and 3 bootstrap, node 1 starts late and gets ahead of node 3,
     * and node 2 is wiped. Node 1 heard of the history while it was empty, like a wiped node. But it has the longest log, and node 3 is original.
     */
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

    // --- an unmarked store of a self-managed node ---

    /**
     * Whether this voter's log ends before the entry that names the store ids. Such a voter would count the votes of
     * wiped nodes. False for a marked store, which {@link VoterIdentities} keeps safe without this check.
     */
    static boolean lacksStoreIds(ServerFacts server, Membership initial) {
        Membership membership = server.membership();
        return !server.seats().isMarked()
                && membership.storeOf(server.self()) == 0
                && membership.isVoter(server.self())
                && server.lastIndex() > 0
                && membership.voters().equals(initial.voters())
                && membership.voters().stream().allMatch(id -> membership.storeOf(id) == 0);
    }

    /**
     * Whether no initial voter has reported a log that is ahead of this log. At least one voter always passes this test, unless all voters have
     * lost committed entries. {@link BootstrapSurvey} makes sure that every voter has replied.
     */
    static boolean hasLatestLog(ServerFacts server, Membership initial, Map<NodeId, JoinProbeReply> answers) {
        return answers.entrySet().stream()
                .filter(answer -> initial.isVoter(answer.getKey()))
                .allMatch(answer ->
                        server.last().isAtLeastAsUpToDateAs(answer.getValue().last()));
    }
}
