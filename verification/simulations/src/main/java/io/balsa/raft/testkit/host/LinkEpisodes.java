package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.Bandwidth;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Episodes in which the links between hosts are slow. */
final class LinkEpisodes {

    private static final int CONGESTING_COMMANDS = 72;

    private final HostCluster cluster;
    private final Draws draws;

    LinkEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
    }

    /**
     * One group queues several seconds of traffic on its leader's links. The host's other groups must not wait behind
     * it (G3). They do wait while an oversized entry is on the link, so this episode has none.
     */
    void congest() {
        cluster.commandSizes.withoutLarge(this::congestWithOrdinaryCommands);
    }

    private void congestWithOrdinaryCommands() {
        SimulatedGroup busyGroup = ServerEpisodes.pickReplicated(cluster);
        SimulatedHost host = busyGroup.awaitLeader(busyGroup.hosts).host;
        List<SimulatedGroup> otherGroups = cluster.groups.stream()
                .filter(group -> !group.equals(busyGroup) && group.hosts.contains(host))
                .toList();
        otherGroups.forEach(group -> group.moveLeaderTo(host));
        cluster.settle();
        // A leader that finds its database corrupt refuses writes while it hands over.
        List<SimulatedGroup> intactGroups = otherGroups.stream()
                .filter(group -> !group.application.has(Trait.DURABLE)
                        || !host.database(group).isCorrupt())
                .toList();
        Bandwidth bandwidth = new Bandwidth(
                draws.between(16 << 10, 24 << 10),
                /* delayNanos= */ 0,
                /* socketBytes= */ 1 << 10,
                /* queueBytes= */ 64 << 10,
                /* hasControlStream= */ true);
        cluster.network.limit(host.number, bandwidth, cluster.bandwidthDraws);
        for (int i = 0; i < CONGESTING_COMMANDS; i++) {
            busyGroup.leaderOn(busyGroup.hosts).ifPresent(leader -> busyGroup.startWrite(leader, 900));
            cluster.advance(ELECTION_TIMEOUT / 200);
        }
        for (SimulatedGroup group : intactGroups) {
            CompletableFuture<?> write = group.write(group.awaitLeader(group.hosts), Long.BYTES);
            cluster.await(
                    "G3",
                    "a write of " + group + " on the congested links of " + host,
                    3 * ELECTION_TIMEOUT / 2,
                    () -> HostCluster.hasSucceeded(write));
            cluster.coverage.count(HostCounter.CONGESTED_WRITES);
        }
        cluster.advance(draws.between(0, 2 * ELECTION_TIMEOUT));
    }

    /**
     * Delays a host's frames while a group wakes and quiesces again, and then fails the host or its replica. The frames
     * and the reports of the failure (the <i>signals</i>) arrive afterwards, possibly after a restart. The group must
     * still elect a leader without client traffic (G1).
     */
    void delayFramesAndFailureReports() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedReplica victim =
                draws.chance(0.8) ? group.awaitLeader(group.hosts) : cluster.pick(group.replicasOn(group.hosts));
        SimulatedHost host = victim.host;
        group.startWrite(group.awaitLeader(group.hosts));
        cluster.advance(draws.between(0, ELECTION_TIMEOUT / 4));
        long sendingNanos = draws.between(ELECTION_TIMEOUT / 10, ELECTION_TIMEOUT / 2);
        long lateNanos = draws.logUniform(ELECTION_TIMEOUT / 10, 4 * ELECTION_TIMEOUT);
        cluster.links.hold(host, sendingNanos, lateNanos);
        cluster.advance(sendingNanos);
        boolean crashes = draws.nextBoolean();
        if (crashes) {
            host.crash();
            cluster.hosts.forEach(peer -> reportGoneLate(host, peer));
        } else {
            victim.fail();
        }
        cluster.coverage.count(HostCounter.FAILURES_BEFORE_SIGNALS);
        if (draws.nextBoolean()) {
            cluster.advance(draws.between(0, lateNanos));
            host.recover();
            cluster.coverage.count(HostCounter.RESTARTS_BEFORE_SIGNALS);
            return;
        }
        cluster.advance(sendingNanos + lateNanos);
        for (SimulatedGroup each : crashes ? cluster.groups : List.of(group)) {
            if (each.survives(host)) {
                each.awaitLeader(each.hosts);
                each.awaitQuiescence();
            }
        }
    }

    private void reportGoneLate(SimulatedHost gone, SimulatedHost peer) {
        if (!peer.equals(gone) && draws.nextBoolean()) {
            cluster.world.in(cluster.links.lateDelayNanos(), () -> {
                cluster.network.reportUnreachable(peer.number, gone.member.id());
                cluster.network.reportGone(peer.number, gone.member.id());
                if (gone.isUp()) {
                    cluster.coverage.count(HostCounter.LATE_DEATH_REPORTS);
                }
            });
        }
    }
}
