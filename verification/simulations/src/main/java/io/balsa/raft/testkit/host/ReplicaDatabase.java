package io.balsa.raft.testkit.host;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.SimulatedCorruption;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import java.util.List;
import java.util.Optional;

/**
 * One group's database on a simulated host, across incarnations: injects its faults and reports its contents to the
 * oracles.
 */
final class ReplicaDatabase implements SimulatedCorruption.Rules {

    final SimulatedDatabase contents;

    private final SimulatedHost host;
    private final SimulatedGroup group;
    private final Draws draws;
    private final SimulatedCorruption corruption;
    private long detectedNanos = -1;

    ReplicaDatabase(SimulatedHost host, SimulatedGroup group, Draws draws) {
        this.host = host;
        this.group = group;
        this.draws = draws;
        Draws own = Draws.stream(host.cluster.plan.seed(), "corruption of " + group + " on " + host);
        corruption = new SimulatedCorruption(own, this, host.cluster.coverage);
        contents = new SimulatedDatabase(draws, Optional.of(corruption));
    }

    @Override
    public boolean allowsFaults() {
        return group.corruptsDatabases;
    }

    /**
     * The test scenarios ({@link HostRun}'s episodes) do not expect a replica to wait for its peers. A replica may therefore lose its
     * snapshot only if it keeps its database and a peer can supply a replacement.
     */
    @Override
    public boolean canLoseSnapshot(boolean stateToo) {
        Optional<RaftStatus> own = host.replica(group).map(replica -> replica.node.status());
        List<SimulatedReplica> peers = group.replicasOn(host.cluster.hosts).stream()
                .filter(replica -> !replica.host.equals(host))
                .toList();
        return !stateToo
                && own.isPresent()
                && peers.stream().anyMatch(peer -> canDonate(peer.node.status(), own.get()))
                && peers.stream()
                        .noneMatch(peer -> peer.host.database(group).corruption.awaitsSnapshot());
    }

    private static boolean canDonate(RaftStatus peer, RaftStatus own) {
        return own.membership().contains(peer.identity().node()) && peer.lastIndex() >= own.appliedIndex();
    }

    @Override
    public void onDetected(String how) {
        host.cluster.world.log(host, () -> "finds corruption of " + group + " " + how);
        group.oracle.onDatabaseCorrupt(host.member.id());
        detectedNanos = host.cluster.world.nowNanos();
        host.replica(group).ifPresent(SimulatedReplica::beforeStateChange);
    }

    /** Whether the replica has found corruption since this time. A leader that finds corruption transfers its leadership. */
    boolean wasFoundCorruptSince(long nanos) {
        return detectedNanos >= nanos;
    }

    boolean isCorrupt() {
        return corruption.isPresent();
    }

    SimulatedDatabase.Connection connect(StateMachine machine) {
        checkContents();
        return contents.connect(machine, this::onStep);
    }

    void crash() {
        int lost = contents.crash();
        if (lost > 0) {
            host.cluster.world.log(host, () -> "loses the last " + lost + " transactions of " + group);
            host.cluster.coverage.count(HostCounter.DATABASE_TAILS_LOST);
        }
    }

    private void onStep(SimulatedDatabase.Step step) {
        if (step == SimulatedDatabase.Step.COMMIT) {
            group.events().onTransaction(host.member.id());
            if (!draws.chance(0.1)) {
                return; // commits are so frequent that they would otherwise trigger almost every armed fault
            }
        }
        checkContents();
        if (host.diskFaults().onDatabaseStep(step)) {
            host.cluster.world.log(host, () -> "loses power at " + step + " of " + group);
            host.cluster.coverage.count(HostCounter.CRASHES_IN_DATABASES);
        }
        host.passDiskFaultPoint();
    }

    private void checkContents() {
        contents.inspect((records, index) -> group.application.checkDatabase(host.member.id(), records, index));
    }
}
