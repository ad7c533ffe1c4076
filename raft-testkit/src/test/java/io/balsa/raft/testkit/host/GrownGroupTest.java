package io.balsa.raft.testkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.plan.Plan;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Corrupts the only snapshot that tells a former sole voter of its peers. */
final class GrownGroupTest {

    private final HostCluster cluster = new HostCluster(
            Plan.basic(1), Optional.empty(), hosts -> timeoutNanos -> new EmbeddedClient(hosts, timeoutNanos));
    private final SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
    private SimulatedReplica founder;

    @BeforeEach
    void growFromOneVoter() {
        cluster.bootstrap();
        cluster.settle();
        founder = group.awaitLeader(group.hosts);
        for (SimulatedHost other : group.without(founder.host)) {
            group.retryUntilDone(group.hosts, leader -> leader.node.membership().demote(other.number));
        }
        writeAndCompact();
        group.without(founder.host).forEach(group::promote);
        cluster.settle();
        writeAndCompact();
        assertThat(founder.isAloneInPreviousSnapshot()).isTrue();
        founder.host.close(); // makes the compaction durable
    }

    @Test
    void corruptContentsAreRepairedFromPeers() {
        HostFiles.FlippedBit bit = founder.host.files().flipSnapshotBit(group, size -> 520);

        boolean refused = new StorageEpisodes(cluster).restoreIfRefused(group, founder, bit);
        cluster.settle();

        assertThat(refused).isFalse();
        assertThat(cluster.coverage.of(HostCounter.REPAIRS)).isPositive();
    }

    @Test
    void aCorruptHeaderIsRefusedAndLosesNothing() {
        HostFiles.FlippedBit bit = founder.host.files().flipSnapshotBit(group, size -> 100);

        boolean refused = new StorageEpisodes(cluster).restoreIfRefused(group, founder, bit);
        cluster.settle();

        assertThat(refused).isTrue();
        assertThat(cluster.coverage.of(HostCounter.REPAIRS)).isZero();
    }

    private void writeAndCompact() {
        group.retryUntilDone(group.hosts, group::write);
        group.awaitQuiescence();
        group.retryUntilDone(group.hosts, leader -> founder.node.compact());
    }
}
