package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this store may campaign, and whether a vote counts (H4). A <em>seat</em> is a voter's place in the membership. It belongs
 * to the store that the log names for that voter, and is <em>empty</em> if the log names none.
 *
 * <p>Raft's elections are safe because every majority remembers each committed entry. A wiped node has the same node id and no such memory.
 * In the examples, nodes 1 and 2 have committed a write, node 3 lacks it, and node 2 is then wiped.
 */
public final class VoterIdentities {

    /**
     * A voter's statement that its log names no other store for this server. The voter must have made it after this server's store was
     * created, and not during a repair. {@link SeatProbes} collects these statements.
     *
     * @param storeId the voter's store
     * @param last the end of the voter's log
     * @param eitherIsOriginal whether the voter's store or this server's took part in the bootstrap
     */
    public record Confirmation(NodeId voter, long storeId, LogPosition last, boolean eitherIsOriginal) {}

    private final ServerFacts server;
    private final boolean marked;
    private final UnnamedStores unnamedStores;
    private @Nullable Confirmation latestConfirmation;

    /** @param marked see {@link StoreOrigin#marked} */
    public VoterIdentities(ServerFacts server, boolean marked) {
        this.server = server;
        this.marked = marked;
        unnamedStores = new UnnamedStores(server);
    }

    boolean isMarked() {
        return marked;
    }

    /** Only the named store's vote counts. Otherwise the wiped node 2 would elect node 3, which would overwrite the write on node 1. */
    public boolean counts(RequestVoteReply vote) {
        return !isOtherStore(server.storeOf(vote.from()), vote.storeId());
    }

    /**
     * Whether a vote was meant for a store that this node has lost. Node 1 votes for node 2 before the wipe, and the vote is delayed. It must
     * not elect the new store in the same term. No voter supports a candidate that is behind it, so the voter's longer log reveals such a vote.
     */
    boolean isVoteForLostStore(PeerFacts voter) {
        return voter.report() instanceof Report.Vote vote && !server.last().isAtLeastAsUpToDateAs(vote.last());
    }

    /**
     * Whether this store may start an election.
     *
     * @param mayStartLog whether the {@link FirstElection} lets this server campaign with an empty log
     */
    public boolean mayCampaign(boolean mayStartLog) {
        return server.hasSeat() && !hasLostStore() && (server.lastIndex() == 0 ? mayStartLog : !isUnconfirmed());
    }

    /**
     * A store does not campaign if the log names another store for its seat. Otherwise node 2 could copy the log as far as node 3 has it, and
     * win with its own vote and that of node 3. A demotion names the new store, but the right to campaign until that demotion is committed
     * belonged to the lost store.
     */
    public boolean hasLostStore() {
        return isOtherStore(server.storeOf(server.self()), server.storeId())
                || isOtherStore(server.storeInSeat(server.self()), server.storeId());
    }

    private static boolean isOtherStore(long named, long actual) {
        return named != 0 && actual != 0 && named != actual;
    }

    /**
     * A marked store does not campaign from an empty seat without a confirmation. Suppose that the first entry names no store, and
     * that node 3 is wiped too. Both copy only that entry, which shows them as voters and shows no loss. They would elect node 2.
     */
    public boolean isUnconfirmed() {
        boolean hasEmptySeat =
                marked && server.lastIndex() > 0 && server.hasSeat() && server.storeInSeat(server.self()) == 0;
        return hasEmptySeat
                && !unnamedStores.confirmsSeat()
                && (latestConfirmation == null || !isValid(latestConfirmation));
    }

    public void onConfirmed(Confirmation received) {
        latestConfirmation = received;
        unnamedStores.onConfirmed(received);
    }

    /**
     * The late-starter rule, which keeps a cluster without any wipe available. Nodes 1 and 3 bootstrap under release 8, node 2 starts late and gets further
     * than node 3, and node 1 stops before it names the store of node 2. Only node 2 can win now, so node 3 may confirm its seat.
     *
     * <p>A confirmation counts only from a store that this log names, because any other store may be a partial copy too. A voter whose log is
     * ahead of this log must lead instead. Node 3 confirms wrongly if it has missed the entry that names a lost store of node 2. That is the
     * <em>window</em> that such a bootstrap has left, which no rule can close afterwards.
     */
    private boolean isValid(Confirmation received) {
        long named = server.storeInSeat(received.voter());
        return named != 0 && named == received.storeId() && server.last().isAtLeastAsUpToDateAs(received.last());
    }
}
