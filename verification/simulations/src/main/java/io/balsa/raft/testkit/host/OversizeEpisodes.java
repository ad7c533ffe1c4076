package io.balsa.raft.testkit.host;

import io.balsa.raft.testkit.coverage.OversizeCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.CommandSizes;
import io.balsa.raft.testkit.world.Bandwidth;
import io.balsa.raft.testkit.world.FrameLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The further episodes of a run with {@link Trait#OVERSIZED}. The usual ones have oversized commands too. */
final class OversizeEpisodes {

    private final HostCluster cluster;
    private final FrameLimits limits;
    private final Draws draws;

    OversizeEpisodes(HostCluster cluster, FrameLimits limits) {
        this.cluster = cluster;
        this.limits = limits;
        draws = Draws.stream(cluster.plan.seed(), "oversized faults");
    }

    List<Episode> all() {
        return List.of(
                new Episode("oversized commands under faults", this::injectFaults),
                new Episode("oversized commands on congested links", this::congest),
                new Episode("largest commands", this::requireService));
    }

    private void injectFaults() {
        if (draws.chance(0.8)) {
            cluster.network.limitAll(() -> Bandwidth.scarce(draws.logUniform(8 << 10, 256 << 10), draws), draws);
        }
        if (draws.nextBoolean()) {
            restrictAnyHost();
        }
        if (draws.nextBoolean()) {
            anyHost().fillDisk();
        }
        new BusyEpisodes(cluster).injectFaults();
    }

    /** Makes oversized entries wait in a host's backlog for a peer, among the entries of other groups. */
    private void congest() {
        cluster.network.limitAll(() -> Bandwidth.scarce(draws.logUniform(8 << 10, 32 << 10), draws), draws);
        for (int i = 0; i < 40; i++) {
            if (i == 20 && draws.nextBoolean()) {
                restrictAnyHost(); // some entries for it are in the logs already
            }
            SimulatedGroup group = cluster.groups.get(draws.nextInt(cluster.groups.size()));
            int bytes = draws.chance(0.3) ? cluster.commandSizes.nextLargeBytes() : 400;
            group.leaderOn(group.hosts).ifPresent(leader -> group.startWrite(leader, bytes));
            cluster.advance(draws.between(0, HostCluster.ELECTION_TIMEOUT / 10));
        }
    }

    private void restrictAnyHost() {
        SimulatedHost small = anyHost();
        cluster.world.log(small, () -> "accepts only small frames");
        limits.restrict(small.number);
    }

    private SimulatedHost anyHost() {
        return cluster.hosts.get(draws.nextInt(cluster.hosts.size()));
    }

    /** Every group must commit a command of the largest size (G3), and the hosts must then count no pending bytes (A3). */
    private void requireService() {
        cluster.clients.endEpisode();
        int bytes = cluster.plan.config().maxCommandBytes();
        for (SimulatedGroup group : cluster.groups) {
            group.retryUntilDone(group.hosts, leader -> writeBesideSmall(group, leader, bytes));
            cluster.coverage.count(OversizeCounter.LARGEST_COMMITTED);
        }
        cluster.settle();
        for (SimulatedHost host : cluster.hosts) {
            cluster.await(
                    "A3",
                    host + " to count no pending bytes",
                    HostCluster.MAX_WAIT,
                    () -> host.runtime().status().pendingBytes() == 0);
        }
    }

    /** A small command must find space although the large one is pending. */
    private CompletableFuture<?> writeBesideSmall(SimulatedGroup group, SimulatedReplica leader, int bytes) {
        boolean wasIdle = leader.host.runtime().status().pendingBytes() == 0;
        CompletableFuture<?> large = group.write(leader, bytes);
        CompletableFuture<?> small = group.write(leader, Long.BYTES);
        if (wasIdle && CommandSizes.isOverloaded(small)) {
            throw new Violation("A3", leader + " refuses a small command because of an oversized one");
        }
        return large;
    }
}
