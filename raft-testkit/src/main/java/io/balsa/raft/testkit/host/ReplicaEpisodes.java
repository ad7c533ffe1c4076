package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.PATIENCE;
import static io.balsa.raft.testkit.host.HostCluster.TIMEOUT;

import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.HostCounter;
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

    /** Frames from and to the old replica arrive again after its deletion, and after its successor has joined (G4). */
    void deleteAndRejoin() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedHost host = cluster.pick(group.hosts);
        requireKept(group, host);
        cluster.links.degrade(0, 0, 0.5);
        group.retryUntilDone(group.hosts, group::write);
        boolean removed = draws.nextBoolean();
        if (removed) {
            remove(group, host);
        }
        delete(group, host, removed ? RaftHost::delete : RaftHost::destroy);
        if (cluster.finish(
                "a refusal",
                host.runtime()
                        .create(group.id, Membership.ofVoters(List.of(host.member)))
                        .handle((node, refusal) -> refusal == null))) {
            throw new Violation("G4", host + " bootstrapped the deleted " + group + " again");
        }
        group.retryUntilDone(group.without(host), group::write);
        cluster.pass(draws.logUniform(TIMEOUT / 100, 3 * TIMEOUT));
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

    private void requireKept(SimulatedGroup group, SimulatedHost host) {
        if (cluster.finish("a refusal", host.runtime().delete(group.id).handle((done, refusal) -> refusal == null))) {
            throw new Violation("G4", host + " deleted a replica that " + group + " counts on");
        }
    }

    /** In half of the cases the host is down meanwhile, and returns with an obsolete replica. */
    private void remove(SimulatedGroup group, SimulatedHost host) {
        MembershipChange removal = MembershipChange.begin().remove(host.member.id());
        boolean missed = draws.nextBoolean();
        if (missed && draws.nextBoolean()) {
            MembershipChange demotion = MembershipChange.begin().demote(host.member.id());
            group.retryUntilDone(group.hosts, leader -> leader.node.membership().ensure(demotion));
            cluster.pass(TIMEOUT / 2); // a learner does not campaign, so it must ask
        }
        if (missed) {
            host.crash();
        }
        group.retryUntilDone(group.hosts, leader -> leader.node.membership().ensure(removal));
        cluster.coverage.count(Counter.SIMPLE_CHANGES);
        cluster.coverage.count(missed ? HostCounter.MISSED_REMOVALS : HostCounter.PROMPT_DELETIONS);
        if (missed) {
            cluster.pass(3 * TIMEOUT); // the leader stops sending to it
            host.start();
            cluster.await(
                    "G2",
                    "the obsolete replica on " + host + " to report its removal and quiesce",
                    PATIENCE,
                    () -> host.replica(group)
                            .filter(SimulatedReplica::restsAsObsolete)
                            .isPresent());
        }
    }

    private void delete(
            SimulatedGroup group, SimulatedHost host, BiFunction<RaftHost, Integer, CompletableFuture<Void>> how) {
        group.oracle.expectTombstone(host.member.id());
        while (host.runtime().groups().contains(group.id)) {
            cluster.world.log(host, () -> "deletes " + group);
            host.diskFaults().cutPowerAfter(draws.nextBoolean() ? (int) draws.logUniform(1, 16) : 0);
            CompletableFuture<Void> deletion = how.apply(host.runtime(), group.id);
            cluster.await("G3", "a deletion", PATIENCE, () -> deletion.isDone() || !host.isUp());
            if (host.isUp()) {
                deletion.join();
                if (draws.nextBoolean()) {
                    host.crash();
                }
            }
            host.repair();
        }
    }

    /** A learner is added while its host cannot receive, and knows only one seed. It must catch up without traffic (G2). */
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
        cluster.pass(2 * TIMEOUT);
        boolean connected = draws.nextBoolean();
        if (connected) {
            cluster.links.reconnect();
            cluster.pass(TIMEOUT);
        }
        join(group, host);
        if (connected) {
            requireKept(group, host);
            cluster.coverage.count(HostCounter.JOINERS_KEPT);
        }
        cluster.pass(TIMEOUT);
        cluster.links.reconnect();
        group.hosts.add(host);
        cluster.await(
                "G2", "the learner on " + host + " to catch up", PATIENCE, () -> group.isQuiescentOn(group.hosts));
        group.promote(host);
    }

    private void join(SimulatedGroup group, SimulatedHost host) {
        cluster.world.log(host, () -> "joins " + group);
        cluster.finish("a join", host.runtime().join(group.id, List.of(cluster.pick(group.without(host)).member)));
    }
}
