package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.plan.Plan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A replica that a host has created with {@code join} helps no empty group to form beside an existing one. */
final class JoiningReplicaTest {

    private final HostCluster cluster = new HostCluster(
            Plan.basic(1), Optional.empty(), hosts -> timeoutNanos -> new EmbeddedClient(hosts, timeoutNanos));
    private final List<SimulatedHost> hosts = cluster.hosts.subList(0, 3);
    private final SimulatedGroup group = new SimulatedGroup(cluster, cluster.groups.size() + 1, hosts);

    @Test
    void remembersASurvivorAcrossARestartOfItsHost() {
        startHosts();
        hosts.forEach(this::create);
        group.retryUntilDone(hosts, group::write);
        cluster.advance(3 * ELECTION_TIMEOUT);
        hosts.forEach(SimulatedHost::crash);
        hosts.get(0).start();
        wipe(hosts.get(1));
        join(hosts.get(1));
        cluster.advance(10 * ELECTION_TIMEOUT);

        hosts.get(0).crash();
        hosts.get(1).crash();
        cluster.advance(ELECTION_TIMEOUT);
        hosts.get(1).start();
        wipe(hosts.get(2));
        RaftNode empty = create(hosts.get(2));
        cluster.advance(15 * ELECTION_TIMEOUT);

        assertThat(empty.status().lastIndex()).isZero();
    }

    @Test
    void letsOneFounderStartTheGroup() {
        startHosts();
        RaftNode founder = create(hosts.get(0));

        join(hosts.get(1));
        join(hosts.get(2));
        group.retryUntilDone(hosts, group::write);

        assertThat(founder.historyId()).isPresent();
    }

    private void startHosts() {
        cluster.hosts.forEach(SimulatedHost::start);
        cluster.groups.add(group);
    }

    private void wipe(SimulatedHost host) {
        host.replaceDisk();
        host.start();
    }

    private RaftNode create(SimulatedHost host) {
        return cluster.awaitResult("the creation", host.runtime().create(group.id, group.voters()));
    }

    private void join(SimulatedHost host) {
        cluster.awaitResult(
                "the join",
                host.runtime()
                        .join(
                                group.id,
                                group.without(host).stream()
                                        .map(peer -> peer.member)
                                        .toList()));
    }
}
