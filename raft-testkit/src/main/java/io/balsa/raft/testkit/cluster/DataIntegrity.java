package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.oracle.Quorums;
import io.balsa.raft.testkit.oracle.ServerEvents;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tracks which servers are <i>intact</i>: their disks still hold everything that they acknowledged. The cluster must
 * make progress while a quorum is intact, so fault injectors check here before they destroy data.
 */
final class DataIntegrity {

    private final MembershipTracker tracker;
    private final Membership initialMembership;
    private final List<SimulatedServer> servers;
    private final ServerEvents oracle;
    private final BitSet corrupted = new BitSet(); // servers that lost durable data and have not restarted since
    private final BitSet unstartable = new BitSet(); // corrupted servers that refused to start
    private final BitSet lostData = new BitSet(); // at any time in the run
    private final BitSet lost = new BitSet(); // machines that are gone for good

    DataIntegrity(
            MembershipTracker tracker,
            Membership initialMembership,
            List<SimulatedServer> servers,
            ServerEvents oracle) {
        this.oracle = oracle;
        this.tracker = tracker;
        this.initialMembership = initialMembership;
        this.servers = servers;
    }

    // --- disk events ---

    /** Records that a server's disk lost durable data. */
    void onDataLost(SimulatedServer server) {
        corrupted.set(server.number());
        lostData.set(server.number());
    }

    /** Records that a server reported its loss and will not start again. */
    void onStartRefused(SimulatedServer server) {
        unstartable.set(server.number());
    }

    /** Records that a server has restarted, and has therefore detected any data loss. */
    void onStarted(SimulatedServer server) {
        corrupted.clear(server.number());
    }

    /** Records that a server has a new disk. */
    void onWiped(SimulatedServer server) {
        corrupted.clear(server.number());
        unstartable.clear(server.number());
    }

    /** Records that a machine will not return, even with a new disk. */
    void onLost(SimulatedServer server) {
        lost.set(server.number());
    }

    /** Records that a new machine takes the place of this one, which may have been lost. */
    void onReplaced(SimulatedServer server) {
        lost.clear(server.number());
    }

    boolean isLost(SimulatedServer server) {
        return lost.get(server.number());
    }

    /** Whether a server lost data and has not restarted since. */
    boolean isCorrupted(SimulatedServer server) {
        return corrupted.get(server.number());
    }

    /** Whether a server lost durable data that has not been repaired. */
    boolean hasUnrepairedLoss(SimulatedServer server) {
        return isLost(server)
                || isCorrupted(server)
                || oracle.isUnderRepair(server.id())
                || server.database().corruption.awaitsSnapshot();
    }

    boolean hasEverLostData(SimulatedServer server) {
        return lostData.get(server.number()) || server.wasWiped();
    }

    /** Whether this server will not start again. */
    boolean cannotStart(SimulatedServer server) {
        return isLost(server) || unstartable.get(server.number());
    }

    // --- queries ---

    /** Whether this server has no unrepaired loss, and still has the store that this membership records for it. */
    boolean isIntact(SimulatedServer server, Membership membership) {
        long recordedStoreId = membership.storeOf(server.id());
        boolean sameStore = recordedStoreId == 0 || server.storeId() == 0 || recordedStoreId == server.storeId();
        // The first entry may name the lost store of an initial voter, although the initial membership records none.
        boolean mayBeUnnamed = server.storeId() == 0 || membership.equals(initialMembership);
        return !hasUnrepairedLoss(server) && sameStore && !(mayBeUnnamed && server.wasWiped());
    }

    /** Whether the intact servers that match the predicate form a quorum of this membership. */
    boolean isQuorum(Membership membership, Predicate<SimulatedServer> counted) {
        Predicate<NodeId> votes = id -> {
            SimulatedServer server = servers.get((int) id.value() - 1);
            return isIntact(server, membership) && counted.test(server);
        };
        return Quorums.isQuorum(membership, votes);
    }

    /** Whether the matching intact servers form a quorum of every membership that may still take effect, and have the state. */
    boolean isQuorumOfAll(Predicate<SimulatedServer> counted) {
        for (Membership membership : tracker.possible()) {
            if (!isQuorum(membership, counted) || !isQuorumWithoutEitherWitness(membership, counted)) {
                return false;
            }
        }
        return oracle.canSupply(id -> {
            SimulatedServer server = servers.get((int) id.value() - 1);
            return isIntact(server, tracker.committed()) && counted.test(server);
        });
    }

    /** A leader may be about to demote one of two initial witnesses, and its last replies from the other one may be outdated. */
    private boolean isQuorumWithoutEitherWitness(Membership membership, Predicate<SimulatedServer> counted) {
        List<SimulatedServer> voters = servers.stream()
                .filter(server -> membership.isVoter(server.id()))
                .toList();
        List<SimulatedServer> witnesses =
                voters.stream().filter(SimulatedServer::isWitness).toList();
        if (witnesses.size() < 2 || !membership.equals(tracker.committed())) {
            return true;
        }
        Predicate<SimulatedServer> votes = server -> isIntact(server, membership) && counted.test(server);
        long remaining =
                voters.stream().filter(votes).count() - (witnesses.stream().anyMatch(votes) ? 1 : 0);
        return 2 * remaining > voters.size() - 1;
    }

    /** Whether the cluster can make progress without this server's data. */
    boolean canLose(SimulatedServer server) {
        return hasUnrepairedLoss(server) || isQuorumOfAll(other -> !other.equals(server));
    }

    /**
     * Whether a server may restart with an empty disk. The other servers must form a quorum. From the first membership entry on, they
     * must also know its store id, and most initial voters must have entries.
     */
    boolean canBeWiped(SimulatedServer server) {
        if (isBootstrapping()) {
            return isQuorumOfAll(other -> !other.equals(server));
        }
        int emptyVoters = 0;
        for (NodeId voter : initialMembership.voters()) {
            boolean isEmpty = voter.equals(server.id()) || tracker.hasEmptyLog(voter);
            emptyVoters += isEmpty ? 1 : 0;
        }
        return emptyVoters <= initialMembership.voters().size() / 2
                && !hasUnrecordedStore(server)
                && isQuorumOfAll(other -> !other.equals(server));
    }

    /** Whether no membership entry is committed yet, so that only the first entry can name stores. */
    boolean isBootstrapping() {
        return tracker.committedIndex() == 0;
    }

    /**
     * Whether some server might not know this server's store id. The server's vote would then count right after a wipe,
     * so it could vote twice in a term.
     */
    private boolean hasUnrecordedStore(SimulatedServer server) {
        for (Membership membership : tracker.possible()) {
            if (membership.isVoter(server.id()) && membership.storeOf(server.id()) == 0) {
                return true;
            }
        }
        return !tracker.isStoreRecordedByAll(server.id());
    }

    /** Whether the cluster could make progress with this membership. */
    boolean canProgressWith(Membership target) {
        return isQuorum(target, _ -> true);
    }

    /** Whether one more stopped voter would cost the cluster its quorum. */
    boolean isAtFailureLimit() {
        for (Membership membership : tracker.possible()) {
            long down = servers.stream()
                    .filter(server -> membership.voters().contains(server.id()) && !server.isUp())
                    .count();
            if (down >= (membership.voters().size() - 1) / 2) {
                return true;
            }
        }
        return false;
    }
}
