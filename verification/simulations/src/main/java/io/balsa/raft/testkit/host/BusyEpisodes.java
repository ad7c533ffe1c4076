package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.Bandwidth;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Episodes with client traffic. */
final class BusyEpisodes {

    private final HostCluster cluster;
    private final Draws draws;
    private final Draws fullDisks;

    BusyEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
        fullDisks = Draws.stream(cluster.plan.seed(), "full disks");
    }

    /** A state machine hangs while its clients keep proposing. The host's other groups must still be served (G3). */
    void blockGroup() {
        SimulatedGroup group = cluster.pick(cluster.groups);
        SimulatedReplica victim = group.awaitLeader(group.hosts);
        CompletableFuture<Void> block = victim.applyBlockingPoint.blockDuring(() -> {
            cluster.coverage.count(HostCounter.APPLY_STALLS);
            for (int i = 0; i < 60; i++) {
                group.startWrite(victim, 64);
            }
            for (SimulatedGroup other : cluster.groups) {
                if (!other.equals(group)) {
                    requireQuickSuccess(other, other.write(other.awaitLeader(other.hosts)));
                    victim.host.replica(other).ifPresent(replica -> requireQuickSuccess(other, other.read(replica)));
                }
            }
        });
        group.startWrite(victim);
        cluster.awaitResult("a command to be applied", block);
    }

    /** A replica that finds its database corrupt hands over and refuses requests. The group must then serve a repeated request. */
    private void requireQuickSuccess(SimulatedGroup group, CompletableFuture<?> request) {
        long sinceNanos = cluster.world.nowNanos() - ELECTION_TIMEOUT;
        cluster.await(
                "G3",
                "a request to " + group + " to succeed",
                ELECTION_TIMEOUT,
                () -> HostCluster.hasSucceeded(request) || (request.isDone() && foundCorruption(group, sinceNanos)));
        if (request.isCompletedExceptionally()) {
            group.retryUntilDone(group.hosts, group::write);
        }
    }

    private static boolean foundCorruption(SimulatedGroup group, long sinceNanos) {
        return group.hosts.stream().anyMatch(host -> host.database(group).wasFoundCorruptSince(sinceNanos));
    }

    /**
     * One group fills many log segments. The other groups must be served (G3), and their old entries must not prevent
     * the deletion of segments (G5).
     */
    void overloadGroup() {
        SimulatedGroup overloaded = cluster.pick(cluster.groups);
        SimulatedReplica leader = overloaded.awaitLeader(overloaded.hosts);
        int rounds = 12;
        for (int i = 0; i < 4 * rounds; i++) {
            cluster.world.in(i / 4 * ELECTION_TIMEOUT / rounds, () -> overloaded.startWrite(leader, 900));
        }
        for (SimulatedGroup other : cluster.groups) {
            if (!other.equals(overloaded)) {
                requireQuickSuccess(other, other.write(other.awaitLeader(other.hosts)));
            }
        }
        cluster.advance(ELECTION_TIMEOUT);
    }

    /**
     * A burst of writes wakes all groups, and some hosts take longer than an election timeout to process the messages.
     * No leader may be deposed (L4), unless it rebuilds its database.
     */
    void overloadHosts() {
        long startNanos = cluster.world.nowNanos();
        List<SimulatedReplica> leaders = cluster.groups.stream()
                .map(group -> group.awaitLeader(group.hosts))
                .toList();
        List<Long> terms =
                leaders.stream().map(leader -> leader.node.status().term()).toList();
        List<SimulatedHost> victims = cluster.hosts.stream()
                .filter(host -> host.canBeOverloaded() && draws.chance(0.7))
                .toList();
        for (int burst = 1 + draws.nextInt(3); burst > 0; burst--) {
            writeToAllReplicas();
            cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 1000, ELECTION_TIMEOUT / 2));
            long nanos = draws.between(ELECTION_TIMEOUT, 3 * ELECTION_TIMEOUT);
            victims.forEach(host -> host.delayConsensus(draws.between(nanos / 2, nanos)));
            writeToAllReplicas();
            cluster.advance(nanos);
        }
        cluster.settle();
        for (int i = 0; i < leaders.size(); i++) {
            RaftStatus status = leaders.get(i).node.status();
            boolean rebuilt =
                    leaders.get(i).host.database(cluster.groups.get(i)).wasFoundCorruptSince(startNanos);
            if (!rebuilt && (!status.isLeader() || status.term() != terms.get(i))) {
                throw new Violation("L4", "a backlog on " + victims + " deposed " + leaders.get(i));
            }
        }
        victims.forEach(host -> cluster.coverage.count(HostCounter.BACKLOGS));
    }

    private void writeToAllReplicas() {
        cluster.groups.forEach(group -> group.replicasOn(group.hosts).forEach(group::startWrite));
    }

    /** Any subset of the disks is full. That may delay the hosts' replicas, but must not stop them. */
    void fillDisk() {
        cluster.pick(cluster.hosts).fillDisk();
        if (fullDisks.nextBoolean()) {
            cluster.hosts.stream().filter(host -> fullDisks.nextBoolean()).forEach(SimulatedHost::fillDisk);
        }
        writeToRandomGroups(30);
    }

    /**
     * Flips a bit in a host's log, which its peers must repair. The flip is skipped if some group has no majority
     * without that host: the group could not be repaired, so the host's store would refuse to open.
     */
    void corruptLog() {
        writeToRandomGroups(8);
        cluster.settle();
        SimulatedHost host = cluster.pick(cluster.hosts);
        host.close();
        if (cluster.groups.stream().allMatch(group -> group.survives(host))) {
            host.files().flipLogBit();
        }
    }

    private void writeToRandomGroups(int commands) {
        for (int i = 0; i < commands; i++) {
            SimulatedGroup group = cluster.pick(cluster.groups);
            group.leaderOn(group.hosts).ifPresent(leader -> group.startWrite(leader, 700));
            cluster.advance(ELECTION_TIMEOUT / 50);
        }
    }

    /** Mixes random requests and faults, with gaps in which groups begin to quiesce. */
    void injectFaults() {
        cluster.links.degrade(draws.nextInt(3) * 0.08, draws.nextInt(2) * 0.05, draws.nextInt(2) * 0.1);
        double faultRate = draws.logUniform(5, 40) / 100.0;
        for (int step = 0; step < 60; step++) {
            SimulatedGroup group = cluster.pick(cluster.groups);
            SimulatedHost host = group.leaderOn(group.hosts)
                    .filter(leader -> draws.chance(0.7))
                    .map(leader -> leader.host)
                    .orElseGet(() -> cluster.pick(group.hosts));
            if (!host.isUp()) {
                host.start();
            } else if (draws.chance(faultRate)) {
                injectFault(host, group);
            } else {
                for (int burst = 1 + draws.nextInt(4); burst > 0; burst--) {
                    host.replica(group).ifPresent(draws.chance(0.7) ? group::startWrite : group::startRead);
                }
            }
            cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 2000, ELECTION_TIMEOUT));
        }
    }

    void injectFaultsOnThinLinks() {
        cluster.hosts.forEach(this::limitLinks);
        injectFaults();
    }

    private void limitLinks(SimulatedHost host) {
        Bandwidth bandwidth = Bandwidth.scarce(draws.logUniform(4 << 10, 64 << 10), cluster.bandwidthDraws);
        cluster.network.limit(host.number, bandwidth, cluster.bandwidthDraws);
    }

    private void injectFault(SimulatedHost host, SimulatedGroup group) {
        switch (draws.nextInt(17)) {
            case 0 -> host.crash();
            case 1, 2 -> host.diskFaults().cutPowerAfter((int) draws.logUniform(1, 60));
            case 3 -> host.diskFaults().failSync();
            case 4 -> host.pause(draws.logUniform(ELECTION_TIMEOUT / 10, 3 * ELECTION_TIMEOUT));
            case 5 -> cluster.links.cut(host, cluster.pick(cluster.hosts));
            case 6 -> cluster.hosts.forEach(peer -> cluster.links.cut(host, peer));
            case 7 -> cluster.links.reconnect();
            case 8 -> host.replica(group).ifPresent(SimulatedReplica::fail);
            case 9 -> cluster.network.reportGone(cluster.pick(cluster.hosts).number, host.member.id());
            case 10 -> {
                var _ = host.runtime().balanceLeaders();
            }
            case 11 -> host.delayConsensus(draws.logUniform(ELECTION_TIMEOUT / 10, 3 * ELECTION_TIMEOUT));
            case 12 -> limitLinks(host);
            case 13 -> host.diskFaults().cutPowerAt(cluster.pick(List.of(SimulatedDatabase.Step.values())));
            case 14 -> host.replica(group).ifPresent(SimulatedReplica::replaceListener);
            case 15 -> host.replica(group).ifPresent(BusyEpisodes::raiseLevel);
            default -> {
                host.replica(group).ifPresent(group::startWrite);
                CompletableFuture<?> restart = host.runtime().restart(group.id);
                cluster.await("G3", "a restart of " + group, MAX_WAIT, () -> restart.isDone() || !host.isUp());
            }
        }
    }

    private static void raiseLevel(SimulatedReplica replica) {
        var _ = replica.node.features().activate(new Levels(Levels.LATEST_LIBRARY, replica.level() + 1));
    }
}
