package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of a self-managed server that the policy's checks need. It describes the last process that ran on the current disk. */
final class ManagedServer {

    final SimulatedServer simulated;
    final NodeId id;

    private final SelfManagement cluster;
    private final Draws draws;
    private @Nullable ManagedProcess process;
    private @Nullable RaftCore core;

    ManagedServer(SelfManagement cluster, SimulatedServer simulated) {
        this.cluster = cluster;
        this.simulated = simulated;
        id = simulated.id();
        draws = cluster.draws("addresses of " + id);
    }

    /** Prepares the next process. A server outside the initial membership sometimes claims another address than before. */
    ManagedProcess newProcess() {
        int number = simulated.number();
        String address =
                isInitial() || draws.chance(0.7) ? Plan.member(number).address() : SimulatedNetwork.address(number, 1);
        process = new ManagedProcess(cluster, this, address);
        return process;
    }

    void onStep(RaftCore stepping) {

        core = stepping;
    }

    void onOperatorRequest(MembershipChange change) {
        cluster.rules.onOperatorRequest(change);
    }

    void onDiskReplaced() {
        process = null;
        core = null;
    }

    /** Whether its node runs, and has made its first step. */
    boolean isUp() {
        return simulated.hasStepped() && hasStore();
    }

    boolean isInitial() {
        return cluster.plan.initialMembership().contains(id);
    }

    boolean wasWiped() {
        return simulated.wasWiped();
    }

    /** Whether a node has run on the current disk. */
    boolean hasStore() {
        return core != null;
    }

    /** Whether the current disk has the store that this membership records for the server, or the membership records none. */
    boolean hasStoreOf(Membership membership) {
        long store = membership.storeOf(id);
        return hasStore() && (store == 0 || store == simulated.storeId());
    }

    /** Whether the disk holds a committed history. No leader appends a second entry before the first is committed. */
    boolean hasData() {
        return hasStore() && core().durableIndex() > 1;
    }

    /** Whether the disk holds a committed membership that records the store id of every voter. */
    boolean hasCommittedStoreIds() {
        return hasData()
                && core().membershipIndex() <= safeIndex()
                && core().membership().voters().stream()
                        .allMatch(voter -> core().membership().storeOf(voter) != 0);
    }

    /** The index up to which its entries are both committed and durable. */
    long safeIndex() {
        return Math.min(core().commitIndex(), core().durableIndex());
    }

    LogPosition last() {
        return new LogPosition(core().lastIndex(), core().termAt(core().lastIndex()));
    }

    /** The term that the server leads now. */
    Optional<LeaderTerm> leaderTerm() {
        return isUp() ? process().term() : Optional.empty();
    }

    ManagedProcess process() {
        return Objects.requireNonNull(process);
    }

    RaftNode node() {
        return process().node();
    }

    RaftCore core() {
        return Objects.requireNonNull(core);
    }

    @Override
    public String toString() {
        return simulated.toString();
    }
}
