package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Episodes that delete and add replicas. */
final class ReplicaEpisodes {

    private final HostCluster cluster;
    private final Draws draws;

    ReplicaEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
    }

    /**
     * Deletes a replica and joins a new one on the same host. Duplicates of the old replica's frames arrive after both
     * steps (G4).
     */
    void deleteAndRejoin() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedHost host = cluster.pick(group.hosts);
        requireDeletionRefused(group, host);
        cluster.links.degrade(0, 0, /* duplicationRate= */ 0.5);
        group.retryUntilDone(group.hosts, group::write);
        boolean removed = draws.nextBoolean();
        if (removed) {
            remove(group, host);
        }
        // delete() refuses a replica that is still a member, and destroy() does not.
        delete(group, host, removed ? RaftHost::delete : RaftHost::destroy);
        if (succeeds(host.runtime().create(group.id, Membership.ofVoters(List.of(host.member))))) {
            throw new Violation("G4", host + " bootstrapped the deleted " + group + " again");
        }
        group.retryUntilDone(group.without(host), group::write);
        cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 100, 3 * ELECTION_TIMEOUT));
        join(group, host);
        if (draws.nextBoolean()) {
            host.crash(); // the log still has the old replica's records
            host.start();
        }
        if (removed) {
            group.addLearner(host);
            group.promote(host);
        }
        cluster.coverage.count(HostCounter.REJOINS);
    }

    private boolean succeeds(CompletableFuture<?> request) {
        return cluster.awaitResult("a refusal", request.handle((result, refusal) -> refusal == null));
    }

    private void requireDeletionRefused(SimulatedGroup group, SimulatedHost host) {
        if (succeeds(host.runtime().delete(group.id))) {
            throw new Violation("G4", host + " deleted a replica that is still a member of " + group);
        }
    }

    /**
     * Removes the host from the group. Half of the time the host is down during the removal, and restarts with an
     * obsolete replica.
     */
    private void remove(SimulatedGroup group, SimulatedHost host) {
        MembershipChange removal = MembershipChange.begin().remove(host.member.id());
        boolean missesRemoval = draws.nextBoolean();
        if (missesRemoval && draws.nextBoolean()) {
            MembershipChange demotion = MembershipChange.begin().demote(host.member.id());
            group.retryUntilDone(group.hosts, leader -> leader.node.membership().ensure(demotion));
            cluster.advance(ELECTION_TIMEOUT / 2); // a learner never campaigns, so it must ask whether it was removed
        }
        if (missesRemoval) {
            host.crash();
        }
        group.retryUntilDone(group.hosts, leader -> leader.node.membership().ensure(removal));
        cluster.coverage.count(Counter.SIMPLE_CHANGES);
        cluster.coverage.count(missesRemoval ? HostCounter.MISSED_REMOVALS : HostCounter.PROMPT_DELETIONS);
        if (missesRemoval) {
            cluster.advance(3 * ELECTION_TIMEOUT); // the leader stops sending to it
            host.start();
            cluster.await(
                    "G2",
                    "the obsolete replica on " + host + " to report its removal and quiesce",
                    MAX_WAIT,
                    () -> host.replica(group)
                            .filter(SimulatedReplica::isRemovedAndQuiescent)
                            .isPresent());
        }
    }

    private void delete(
            SimulatedGroup group,
            SimulatedHost host,
            BiFunction<RaftHost, Integer, CompletableFuture<Void>> operation) {
        group.oracle.expectTombstone(host.member.id());
        while (host.runtime().groups().contains(group.id)) {
            cluster.world.log(host, () -> "deletes " + group);
            host.diskFaults().cutPowerAfter(draws.nextBoolean() ? (int) draws.logUniform(1, 16) : 0);
            CompletableFuture<Void> deletion = operation.apply(host.runtime(), group.id);
            cluster.await("G3", "a deletion", MAX_WAIT, () -> deletion.isDone() || !host.isUp());
            if (host.isUp()) {
                deletion.join();
                if (draws.nextBoolean()) {
                    host.crash();
                }
            }
            host.recover();
        }
    }

    /**
     * A learner is added while its host cannot receive messages. It starts with the address of only one member, and
     * must catch up without client traffic (G2).
     */
    void joinLate() {
        SimulatedGroup group = cluster.pick(cluster.groups);
        List<SimulatedHost> outside = cluster.hosts.stream()
                .filter(host -> !group.hosts.contains(host))
                .toList();
        if (outside.isEmpty()) {
            deleteAndRejoin();
            return;
        }
        SimulatedHost host = cluster.pick(outside);
        cluster.hosts.forEach(peer -> cluster.links.cut(peer, host));
        group.addLearner(host);
        cluster.advance(2 * ELECTION_TIMEOUT);
        boolean connected = draws.nextBoolean();
        if (connected) {
            cluster.links.reconnect();
            cluster.advance(ELECTION_TIMEOUT);
        }
        join(group, host);
        if (connected) {
            requireDeletionRefused(group, host);
            cluster.coverage.count(HostCounter.JOINERS_KEPT); // the joining replica was not deleted
        }
        cluster.advance(ELECTION_TIMEOUT);
        cluster.links.reconnect();
        group.hosts.add(host);
        cluster.await(
                "G2", "the learner on " + host + " to catch up", MAX_WAIT, () -> group.isQuiescentOn(group.hosts));
        group.promote(host);
    }

    private void join(SimulatedGroup group, SimulatedHost host) {
        cluster.world.log(host, () -> "joins " + group);
        cluster.awaitResult("a join", host.runtime().join(group.id, List.of(cluster.pick(group.without(host)).member)));
    }
}
