package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Faults that hit quiescent groups, which must recover without client traffic (G1). */
final class IdleEpisodes {

    private final HostCluster cluster;
    private final Draws draws;
    private final RaftConfig config;

    IdleEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
        config = cluster.plan.config();
    }

    /**
     * Quiescent groups must send nothing (G2). Waking one must not cause an election, even after more than an election
     * timeout (L4).
     */
    void stayIdle() {
        // A compaction that failed earlier is retried within ten timeouts, and wakes its group.
        if (!isSilentFor(draws.chance(0.2) ? 12 * ELECTION_TIMEOUT : 3 * ELECTION_TIMEOUT)) {
            cluster.advance(12 * ELECTION_TIMEOUT);
            if (!isSilentFor(12 * ELECTION_TIMEOUT)) {
                throw new Violation("G2", "idle groups keep sending messages");
            }
        }
        for (SimulatedGroup group : cluster.groups) {
            SimulatedReplica replica = group.awaitLeader(group.hosts);
            RaftNode leader = replica.node;
            long term = leader.status().term();
            long startNanos = cluster.world.nowNanos();
            CompletableFuture<?> read = group.read(cluster.pick(group.replicasOn(group.hosts)));
            cluster.advance(ELECTION_TIMEOUT / 5);
            boolean mustHandOver = group.application.has(Trait.DURABLE)
                    && replica.host.database(group).wasFoundCorruptSince(startNanos);
            boolean stillLeads = leader.status().isLeader() && leader.status().term() == term;
            if (!HostCluster.hasSucceeded(read) || !(stillLeads || mustHandOver)) {
                throw new Violation("L4", "a read failed or deposed the leader of the idle " + group.describe());
            }
            cluster.coverage.count(HostCounter.CALM_WAKE_UPS);
        }
    }

    private boolean isSilentFor(long nanos) {
        long before = sentMessages();
        cluster.advance(nanos);
        return sentMessages() == before;
    }

    private long sentMessages() {
        return cluster.groups.stream()
                .flatMap(group -> group.replicasOn(group.hosts).stream())
                .mapToLong(SimulatedReplica::sentMessages)
                .sum();
    }

    void crashHost() {
        SimulatedHost victim = pickLeadingHost();
        List<SimulatedGroup> ledGroups = ledBy(victim);
        if (draws.chance(0.2)) {
            victim.close();
        } else {
            victim.crash();
        }
        if (draws.chance(0.7)) { // otherwise it restarts before its peers miss its beats
            awaitFailover(victim, ledGroups);
            awaitQuiescenceWithout(victim);
        }
    }

    void pauseHost() {
        SimulatedHost victim = pickLeadingHost();
        List<SimulatedGroup> ledGroups = ledBy(victim);
        victim.pause(draws.logUniform(ELECTION_TIMEOUT / 2, 6 * ELECTION_TIMEOUT));
        if (draws.nextBoolean()) {
            cluster.network.reportGone(
                    victim.number, cluster.pick(cluster.hosts).member.id());
        }
        for (SimulatedGroup group : ledGroups) {
            List<SimulatedHost> others = group.without(victim);
            cluster.await(
                    "G1",
                    "a leader of " + group,
                    MAX_WAIT,
                    () -> !victim.isPaused() || group.leaderOn(others).isPresent());
            group.leaderOn(others).ifPresent(group::startWrite);
            cluster.advance(ELECTION_TIMEOUT / 10);
            victim.replica(group).ifPresent(group::startRead);
        }
    }

    void partitionHost() {
        SimulatedHost victim = pickLeadingHost();
        List<SimulatedGroup> ledGroups = ledBy(victim);
        // Raft itself needs both PreVote and CheckQuorum to tolerate a node that sends but cannot receive.
        boolean sends = config.preVote() && config.checkQuorum() && draws.nextBoolean();
        boolean receives = !sends && draws.nextBoolean();
        cluster.world.log(victim, () -> "is partitioned; sends: " + sends + ", receives: " + receives);
        for (SimulatedHost peer : cluster.hosts) {
            if (!sends) {
                cluster.links.cut(victim, peer);
            }
            if (!receives) {
                cluster.links.cut(peer, victim);
            }
        }
        awaitFailover(victim, ledGroups);
        awaitQuiescenceWithout(victim);
        if (config.checkQuorum()) {
            cluster.await(
                    "G1",
                    victim + " to step down",
                    3 * ELECTION_TIMEOUT,
                    () -> ledBy(victim).isEmpty());
        }
    }

    /** One replica fails while its host keeps sending beats. The first beats that report the failure may be lost. */
    void failReplica() {
        SimulatedGroup group = cluster.pick(cluster.groups);
        SimulatedReplica victim =
                draws.chance(0.7) ? group.awaitLeader(group.hosts) : cluster.pick(group.replicasOn(group.hosts));
        List<SimulatedGroup> ledGroups = ledBy(victim.host).contains(group) ? List.of(group) : List.of();
        cluster.hosts.forEach(peer -> cluster.links.cut(victim.host, peer));
        victim.fail();
        cluster.advance(draws.between(0, ELECTION_TIMEOUT / 2));
        cluster.links.reconnect();
        awaitFailover(victim.host, ledGroups);
        if (group.survives(victim.host)) {
            group.awaitQuiescence();
        }
    }

    /**
     * One group's sync hangs, which stalls the host's shared log. In every group, the peers must stop waiting for this
     * host.
     */
    void stallDisk() {
        SimulatedGroup group = cluster.groups.get(0);
        SimulatedReplica victim = cluster.pick(group.replicasOn(group.hosts));
        CompletableFuture<Void> stall = victim.syncBlockingPoint.blockDuring(() -> {
            cluster.coverage.count(HostCounter.DISK_STALLS);
            cluster.world.log(victim.host, () -> "has a stalled disk");
            victim.host.diskStalled = true;
            cluster.advance(config.maxSyncDelay().toNanos() + 2 * ELECTION_TIMEOUT);
            cluster.groups.forEach(other -> victim.host.replica(other).ifPresent(other::startWrite));
            writeWithout(victim.host);
            if (group.replicasOn(group.hosts).stream().anyMatch(peer -> peer.considersLive(victim.host))) {
                throw new Violation("G2", victim.host + " counts as live although its log is stalled");
            }
            victim.host.diskStalled = false;
        });
        group.leaderOn(group.hosts).ifPresent(group::startWrite);
        cluster.awaitResult("a sync", stall);
    }

    private SimulatedHost pickLeadingHost() {
        cluster.advance(draws.between(0, 2 * ELECTION_TIMEOUT));
        return cluster.pick(cluster.groups).awaitLeader(cluster.hosts).host;
    }

    private List<SimulatedGroup> groupsThatSurvive(SimulatedHost victim) {
        return cluster.groups.stream().filter(group -> group.survives(victim)).toList();
    }

    private List<SimulatedGroup> ledBy(SimulatedHost victim) {
        return groupsThatSurvive(victim).stream()
                .filter(group -> group.leaderOn(List.of(victim)).isPresent())
                .toList();
    }

    /** Waits for new leaders and writes to them. The old leader, if it still runs, must not serve a stale read. */
    private void awaitFailover(SimulatedHost victim, List<SimulatedGroup> ledGroups) {
        for (SimulatedGroup group : ledGroups) {
            group.awaitLeader(group.without(victim));
            cluster.coverage.count(HostCounter.IDLE_FAILOVERS);
        }
        for (SimulatedGroup group : groupsThatSurvive(victim)) {
            group.retryUntilDone(ledGroups.contains(group) ? group.without(victim) : group.hosts, group::write);
            victim.replica(group).ifPresent(group::startRead);
        }
    }

    private void writeWithout(SimulatedHost victim) {
        groupsThatSurvive(victim).forEach(group -> group.retryUntilDone(group.without(victim), group::write));
    }

    private void awaitQuiescenceWithout(SimulatedHost victim) {
        for (SimulatedGroup group : groupsThatSurvive(victim)) {
            cluster.await(
                    "G2",
                    group + " to quiesce without " + victim,
                    MAX_WAIT,
                    () -> group.isQuiescentOn(group.without(victim)));
        }
    }
}
