package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import java.util.ArrayList;
import java.util.List;

/** Episodes in which stored data is lost or falls behind: sectors of the log, snapshots and databases. */
final class StorageEpisodes {

    private final HostCluster cluster;
    private final Draws draws;

    StorageEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
    }

    /**
     * A stopped host loses a sector, so its replicas no longer know where their logs ended. They must regain their
     * votes (G6), even if the leaders do not change and have nothing to write.
     *
     * <p>The store would not open if a group had no peers to repair it from. The episode is therefore skipped if a
     * group has no majority without this host. A replica also takes a snapshot first if only its log entries, which may
     * be lost, name its peers.
     */
    void loseSector() {
        cluster.groups.forEach(group -> group.retryUntilDone(group.hosts, group::write));
        cluster.settle();
        SimulatedHost host = cluster.pick(cluster.hosts);
        if (!cluster.groups.stream().allMatch(group -> group.survives(host))) {
            return;
        }
        for (SimulatedGroup group : cluster.groups) {
            host.replica(group)
                    .filter(SimulatedReplica::hasSoleVoterMembership)
                    .ifPresent(replica -> compact(group, replica));
        }
        host.close();
        host.files().loseLogSector();
        cluster.coverage.count(HostCounter.SECTORS_LOST);
        if (draws.nextBoolean()) {
            cluster.groups.forEach(group -> group.retryUntilDone(group.without(host), group::write));
        }
        host.start();
        if (draws.chance(0.3)) {
            cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 100, 2 * ELECTION_TIMEOUT));
            host.crash();
        }
    }

    /**
     * Corrupts an idle leader's snapshot. The leader must replace the snapshot (G6), even if it can reach a majority
     * only with a follower that needs that snapshot.
     */
    void corruptSnapshot() {
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        SimulatedHost lagging = cluster.pick(group.without(group.awaitLeader(group.hosts).host));
        leaveBehind(lagging, List.of(group));
        group.awaitQuiescence();
        SimulatedReplica victim = group.awaitLeader(group.hosts);
        compact(group, victim);
        long published = victim.publishedSnapshots();
        HostFiles.FlippedBit bit = victim.host.files().flipSnapshotBit(group, draws::nextLong);
        cluster.coverage.count(HostCounter.SNAPSHOTS_CORRUPTED);
        if (victim.host.scrubs() && draws.nextBoolean()) {
            cluster.await(
                    "G6",
                    victim + " to replace its corrupt snapshot",
                    MAX_WAIT,
                    () -> victim.publishedSnapshots() > published);
            cluster.coverage.count(HostCounter.SNAPSHOTS_SCRUBBED);
        }
        if (draws.chance(0.2)) {
            victim.host.crash();
            restoreIfRefused(group, victim, bit);
        } else {
            makeMajorityDependOnLaggingHost(group, victim.host, lagging);
        }
        cluster.settle();
        // Replace the snapshot in case the corruption is still undetected: a later episode may corrupt the others.
        group.retryUntilDone(group.hosts, group::write);
        cluster.settle();
        compact(group, victim.host.replica(group).orElseThrow());
    }

    /**
     * A stopped replica with a corrupt snapshot must be repaired by its peers, with one documented exception.
     * If the corrupt header was its only record of the other voters, the replica must assume that it is the sole voter.
     * A repair would destroy a sole voter's log, so the replica refuses to open, and the operator restores the file.
     *
     * @return whether it refused
     */
    boolean restoreIfRefused(SimulatedGroup group, SimulatedReplica victim, HostFiles.FlippedBit bit) {
        boolean refused = bit.isInHeader()
                && victim.isSoleVoterInPreviousSnapshot()
                && victim.host.startAndDetectRefusal(bit.file());
        if (refused) {
            victim.host.crash();
            victim.host.files().restoreSnapshot(group, bit);
        }
        return refused;
    }

    private void makeMajorityDependOnLaggingHost(SimulatedGroup group, SimulatedHost leader, SimulatedHost lagging) {
        List<SimulatedHost> others = new ArrayList<>(group.without(lagging));
        others.remove(leader);
        while (2 * (others.size() + 1) > group.hosts.size()) {
            others.remove(draws.nextInt(others.size())).crash();
        }
        lagging.start();
        group.retryUntilDone(group.hosts, group::write);
    }

    /**
     * A host is down while its groups compact their logs. It then receives all their snapshots at once. Meanwhile it
     * may lose power, and its databases may be discarded.
     */
    void catchUp() {
        SimulatedHost host = cluster.pick(cluster.hosts);
        List<SimulatedGroup> groups = cluster.groups.stream()
                .filter(group -> group.hosts.contains(host) && group.survives(host))
                .toList();
        leaveBehind(host, groups);
        for (SimulatedGroup group : groups) {
            if (group.application.has(Trait.DURABLE) && draws.chance(0.4)) {
                discard(host.database(group).contents);
            }
        }
        for (int crashes = draws.nextInt(3); crashes > 0 && !host.isUp(); crashes--) {
            if (draws.chance(0.7)) {
                host.diskFaults().cutPowerAt(cluster.pick(List.of(SimulatedDatabase.Step.values())));
            } else {
                host.diskFaults().cutPowerAfter((int) draws.logUniform(20, 400));
            }
            host.start();
            cluster.advance(ELECTION_TIMEOUT);
        }
    }

    private void discard(SimulatedDatabase database) {
        if (draws.nextBoolean()) {
            database.delete();
        } else {
            database.requestRebuild();
        }
        cluster.coverage.count(HostCounter.DATABASES_DISCARDED);
    }

    /** Crashes the host, and compacts the other replicas' logs past the end of its own. */
    private void leaveBehind(SimulatedHost host, List<SimulatedGroup> groups) {
        host.crash();
        for (SimulatedGroup group : groups) {
            group.retryUntilDone(group.hosts, group::write);
            group.retryUntilDone(group.hosts, group::write);
            // The leader keeps entries for a follower until that follower has been silent for an election timeout.
            group.awaitQuiescence();
            group.replicasOn(group.hosts).forEach(replica -> compact(group, replica));
        }
    }

    private void compact(SimulatedGroup group, SimulatedReplica replica) {
        group.retryUntilDone(group.hosts, leader -> replica.node.compact());
    }
}
