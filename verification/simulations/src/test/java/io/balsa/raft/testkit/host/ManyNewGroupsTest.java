package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts that create a stream of groups leave each first election to one of them (ADR 289), even if replies are late (ADR 296). */
final class ManyNewGroupsTest {

    private static final int GROUPS = 90;
    private static final int BATCH = 15;

    private final HostCluster cluster = new HostCluster(
            Plan.basic(1), Optional.empty(), hosts -> timeoutNanos -> new EmbeddedClient(hosts, timeoutNanos));
    private final List<SimulatedHost> hosts = cluster.hosts.subList(0, 3);
    private final List<RaftNode> replicas = new ArrayList<>();

    @Test
    @Tag("long")
    void fewGroupsTakeASecondElectionTurn() {
        hosts.forEach(host -> host.allowElections(256));
        cluster.hosts.forEach(SimulatedHost::start);
        cluster.advance(ELECTION_TIMEOUT);

        for (int created = 0; created < GROUPS; created += BATCH) {
            createBatch(hosts);
            cluster.advance(ELECTION_TIMEOUT / 4);
        }
        cluster.await("G2", "all groups to elect", MAX_WAIT, this::allHaveLeaders);

        assertThat(cluster.coverage.of(HostCounter.ELECTION_TURNS)).isBetween((long) GROUPS, GROUPS * 7L / 4);
    }

    @Test
    void repliesThatOutlastATurnElectEachFirstLeaderInTheFirstTerm() {
        hosts.forEach(host -> host.allowElections(256));
        cluster.hosts.forEach(SimulatedHost::start);
        cluster.advance(ELECTION_TIMEOUT);
        cluster.links.setLatency(ELECTION_TIMEOUT / 2, 3 * ELECTION_TIMEOUT / 2);
        Map<String, Long> firstLedTerms = new HashMap<>(); // no leader lasts on such links

        createBatch(hosts);
        cluster.await("G2", "each group's first leader", MAX_WAIT, () -> {
            replicas.stream()
                    .map(RaftNode::status)
                    .filter(status -> status.isLeader())
                    .forEach(status ->
                            firstLedTerms.putIfAbsent(status.identity().cluster(), status.term()));
            return firstLedTerms.size() == BATCH;
        });

        assertThat(firstLedTerms.values()).containsOnly(1L);
    }

    @Test
    void everyReplicaNamesAVoterThatStaysAwayAndRemainsInTermZero() {
        hosts.forEach(host -> host.allowElections(256));
        cluster.hosts.forEach(SimulatedHost::start);
        long patienceNanos = 4 * cluster.plan.config().maxSyncDelay().toNanos();

        createBatch(hosts.subList(1, 3));
        cluster.advance(patienceNanos + 8 * ELECTION_TIMEOUT);

        assertThat(replicas).hasSize(2 * BATCH).allSatisfy(node -> {
            assertThat(node.status().term()).isZero();
            assertThat(node.health().problems())
                    .filteredOn(problem -> problem.kind() == RaftHealth.Kind.AWAITS_MEMBERS)
                    .singleElement()
                    .satisfies(problem -> assertThat(problem.sentence()).contains("it waits for node 1."));
        });
    }

    private void createBatch(List<SimulatedHost> creators) {
        for (int i = 0; i < BATCH; i++) {
            SimulatedGroup group = new SimulatedGroup(cluster, cluster.groups.size() + 1, hosts);
            cluster.groups.add(group);
            for (SimulatedHost host : creators) {
                var _ = host.runtime().create(group.id, group.voters()).thenAccept(replicas::add);
            }
        }
    }

    private boolean allHaveLeaders() {
        return replicas.size() == GROUPS * hosts.size()
                && replicas.stream().allMatch(node -> node.status().leader().isPresent());
    }
}
