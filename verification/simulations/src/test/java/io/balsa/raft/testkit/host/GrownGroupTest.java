package io.balsa.raft.testkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.plan.Plan;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Grows a group from one voter to several, then corrupts the first voter's newest snapshot. That snapshot is the
 * voter's only record of the other voters.
 */
final class GrownGroupTest {

    private final HostCluster cluster = new HostCluster(
            Plan.basic(1), Optional.empty(), hosts -> timeoutNanos -> new EmbeddedClient(hosts, timeoutNanos));
    private final SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
    private SimulatedReplica formerSoleVoter;

    @BeforeEach
    void growFromOneVoter() {
        cluster.bootstrap();
        cluster.settle();
        formerSoleVoter = group.awaitLeader(group.hosts);
        for (SimulatedHost other : group.without(formerSoleVoter.host)) {
            group.retryUntilDone(group.hosts, leader -> leader.node.membership().demote(other.number));
        }
        writeAndCompact();
        group.without(formerSoleVoter.host).forEach(group::promote);
        cluster.settle();
        writeAndCompact();
        assertThat(formerSoleVoter.isSoleVoterInPreviousSnapshot()).isTrue();
        formerSoleVoter.host.close(); // makes the compaction durable
    }

    @Test
    void corruptContentsAreRepairedFromPeers() {
        HostFiles.FlippedBit bit = formerSoleVoter.host.files().flipSnapshotBit(group, size -> 520);

        boolean refused = new StorageEpisodes(cluster).restoreIfRefused(group, formerSoleVoter, bit);
        cluster.settle();

        assertThat(refused).isFalse();
        assertThat(cluster.coverage.of(HostCounter.REPAIRS)).isPositive();
    }

    @Test
    void aCorruptHeaderIsRefusedAndLosesNothing() {
        HostFiles.FlippedBit bit = formerSoleVoter.host.files().flipSnapshotBit(group, size -> 100);

        boolean refused = new StorageEpisodes(cluster).restoreIfRefused(group, formerSoleVoter, bit);
        cluster.settle();

        assertThat(refused).isTrue();
        assertThat(cluster.coverage.of(HostCounter.REPAIRS)).isZero();
    }

    private void writeAndCompact() {
        group.retryUntilDone(group.hosts, group::write);
        group.awaitQuiescence();
        group.retryUntilDone(group.hosts, leader -> formerSoleVoter.node.compact());
    }
}
