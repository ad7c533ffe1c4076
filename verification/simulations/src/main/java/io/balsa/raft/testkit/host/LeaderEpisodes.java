package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftException;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Episodes in which a leader is replaced while its last entries are not committed. */
final class LeaderEpisodes {

    private final HostCluster cluster;
    private final Draws draws;

    LeaderEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
    }

    /**
     * A new leader has commands of an earlier term that it has not applied. Its listeners must not be called before it
     * applies them (E1).
     */
    void inheritCommands() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        group.replicasOn(group.hosts).forEach(SimulatedReplica::replaceListener);
        SimulatedReplica leader = group.awaitLeader(group.hosts);
        group.retryUntilDone(group.hosts, group::write);
        cluster.hosts.forEach(peer -> cluster.links.cut(peer, leader.host));
        for (int i = 1 + draws.nextInt(3); i > 0; i--) {
            group.startWrite(leader);
        }
        cluster.advance(ELECTION_TIMEOUT / 10);
        if (draws.nextBoolean()) {
            leader.fail();
            cluster.links.reconnect();
        } else {
            cluster.hosts.forEach(peer -> cluster.links.cut(leader.host, peer));
        }
        group.awaitLeader(group.without(leader.host));
        cluster.coverage.count(HostCounter.COMMANDS_INHERITED);
    }

    /**
     * A leader appends an entry that activates a feature level. The leader is then partitioned, and its successor
     * overwrites the entry. The request must fail, no replica may count that level as active or pending, and a repeated
     * request must succeed (F3).
     */
    void overwriteActivation() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedReplica leader = group.awaitLeader(group.hosts);
        Levels before = activeLevels(leader);
        Levels target = new Levels(before.library(), before.application() + 1);
        CompletableFuture<Void> appended = leader.onNextActivation(() -> isolate(group, leader.host));
        CompletableFuture<Levels> request = leader.node.features().activate(target);
        cluster.await("F3", "an activation to be appended", MAX_WAIT, appended::isDone);
        List<SimulatedHost> others = group.without(leader.host);
        group.retryUntilDone(others, group::write);
        boolean overwritten = group.awaitLeader(others).level() == before.application();
        switch (draws.nextInt(4)) {
            case 0 -> leader.fail();
            case 1 -> group.retryUntilDone(others, successor -> successor.node.compact());
            default -> {}
        }
        cluster.settle();
        cluster.await("F3", "the request for a deposed leader's activation to end", ELECTION_TIMEOUT, request::isDone);
        if (overwritten) {
            cluster.coverage.count(HostCounter.ACTIVATIONS_OVERWRITTEN);
            if (!(request.handle((levels, failure) -> failure).join() instanceof RaftException)) {
                throw new Violation("F3", "an overwritten activation ended as " + request);
            }
        }
        requireActive(group, overwritten ? before : target);
        if (draws.nextBoolean()) {
            group.moveLeaderTo(leader.host);
        }
        group.retryUntilDone(group.hosts, current -> current.node.features().activate(target));
        cluster.settle();
        requireActive(group, target);
    }

    /**
     * Partitions the leader. In a group of five, one follower may still receive the entry, which then survives only if
     * that follower is elected.
     */
    private void isolate(SimulatedGroup group, SimulatedHost leader) {
        SimulatedHost spared = group.hosts.size() == 5 ? cluster.pick(group.hosts) : leader;
        for (SimulatedHost peer : cluster.hosts) {
            cluster.links.cut(peer, leader);
            if (peer.equals(spared)) {
                cluster.world.in(ELECTION_TIMEOUT / 20, () -> cluster.links.cut(leader, peer));
            } else {
                cluster.links.cut(leader, peer);
            }
        }
    }

    private void requireActive(SimulatedGroup group, Levels expected) {
        for (SimulatedReplica replica : group.replicasOn(group.hosts)) {
            Levels active = activeLevels(replica);
            if (!active.equals(expected) || replica.level() != expected.application()) {
                throw new Violation(
                        "F3",
                        replica + " reports " + active + " and applies at level " + replica.level() + ", instead of "
                                + expected);
            }
        }
    }

    private Levels activeLevels(SimulatedReplica replica) {
        return cluster.awaitResult(
                        "the levels of " + replica, replica.node.features().status())
                .active();
    }
}
