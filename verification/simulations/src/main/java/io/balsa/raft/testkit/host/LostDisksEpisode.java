package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.DiskLosses;
import io.balsa.raft.testkit.world.DiskLosses.Origin;
import io.balsa.raft.testkit.world.InformedStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The last episode of some runs, because it leaves groups without a quorum. Three hosts create a new group, whose log is therefore not
 * compacted, and then suffer {@link DiskLosses}. A wiped host creates that group again or joins it, and joins its other groups.
 */
final class LostDisksEpisode implements DiskLosses.Servers {

    private final HostCluster cluster;
    private final Draws draws;
    private final Draws rejoins;
    private final Origin origin;
    private final SimulatedGroup group;

    LostDisksEpisode(HostCluster cluster) {
        this.cluster = cluster;
        draws = cluster.draws;
        rejoins = Draws.stream(cluster.plan.seed(), "rejoins");
        origin = Origin.draw(draws);
        List<SimulatedHost> hosts = new ArrayList<>(cluster.hosts);
        while (hosts.size() > 3) {
            hosts.remove(cluster.pick(hosts));
        }
        group = new SimulatedGroup(cluster, cluster.groups.size() + 1, hosts);
    }

    void run() {
        form();
        int survivor = 1 + draws.nextInt(3);
        long committed = group.oracle.committed();
        new DiskLosses(this, draws, origin, 3, survivor).run(5 * ELECTION_TIMEOUT);
        cluster.groups.forEach(each -> each.oracle.fullCheck());
        long kept = node(survivor).orElseThrow().status().lastIndex();
        if (kept < committed) {
            throw new Violation("H4", host(survivor) + " has " + kept + " of " + committed + " committed entries");
        }
        cluster.coverage.count(HostCounter.LAST_COPIES_KEPT);
    }

    private void form() {
        cluster.groups.add(group);
        if (origin == Origin.EXPLICIT) {
            group.explicitBootstrap = true;
            group.oracle.expectExplicitBootstrap();
        } else if (origin == Origin.UPGRADED) {
            group.application.runEarlierRelease();
        }
        for (SimulatedHost host : group.hosts) {
            cluster.awaitResult("the creation of " + group, host.runtime().create(group.id, group.voters()));
            cluster.advance(draws.chance(0.3) ? 4 * ELECTION_TIMEOUT : 0);
        }
        if (origin == Origin.EXPLICIT) {
            cluster.await("H2", "the bootstrap of " + group, MAX_WAIT, this::bootstrap);
        }
        write();
        if (origin == Origin.UPGRADED) {
            cluster.settle();
            group.application.upgrade();
            group.hosts.forEach(SimulatedHost::crash);
            group.hosts.forEach(SimulatedHost::start);
            group.retryUntilDone(group.hosts, leader -> leader.node.features().activate(new Levels(2, 1)));
        }
        write();
        cluster.settle();
    }

    private boolean bootstrap() {
        CompletableFuture<?> request =
                node(1 + draws.nextInt(3)).orElseThrow().membership().bootstrap();
        return cluster.awaitResult("a bootstrap", request.handle((done, failure) -> failure == null));
    }

    private void write() {
        for (int count = 1 + draws.nextInt(3); count > 0; count--) {
            group.retryUntilDone(group.hosts, leader -> group.write(leader, Long.BYTES));
        }
    }

    private SimulatedHost host(int id) {
        return group.hosts.get(id - 1);
    }

    @Override
    public void start(int id) {
        SimulatedHost host = host(id);
        if (host.isUp()) {
            return;
        }
        host.start();
        for (SimulatedGroup each : cluster.groups) {
            if (each.hosts.size() > 1
                    && each.hosts.contains(host)
                    && !host.runtime().groups().contains(each.id)) {
                // Waiting for the result would let the copy run ahead.
                var _ = add(each, host)
                        .whenComplete((node, failure) ->
                                Optional.ofNullable(failure).ifPresent(cause -> cluster.fail(host, cause)));
            }
        }
    }

    private CompletableFuture<RaftNode> add(SimulatedGroup added, SimulatedHost host) {
        return added.equals(group) && rejoins.chance(0.6)
                ? host.runtime().create(group.id, group.voters())
                : host.runtime()
                        .join(
                                added.id,
                                added.without(host).stream()
                                        .map(peer -> peer.member)
                                        .toList());
    }

    @Override
    public void crash(int id) {
        if (host(id).isUp()) {
            host(id).crash();
        }
    }

    @Override
    public void wipe(int id) {
        SimulatedHost host = host(id);
        cluster.world.log(host, () -> "loses its disk");
        host.replaceDisk();
        cluster.groups.forEach(each -> each.oracle.onTombstoneLost(host.member.id()));
    }

    @Override
    public Optional<RaftNode> node(int id) {
        return host(id).replica(group).map(replica -> replica.node);
    }

    @Override
    public NodeId nodeId(int id) {
        return host(id).member.id();
    }

    @Override
    public InformedStores informedStores() {
        return group.informedStores;
    }

    @Override
    public void advance(long nanos) {
        cluster.advance(nanos);
    }

    @Override
    public void onMajorityWiped(boolean duringCopy) {
        cluster.coverage.count(HostCounter.MAJORITIES_WIPED);
        if (duringCopy) {
            cluster.coverage.count(HostCounter.WIPES_DURING_COPIES);
        }
    }
}
