package io.balsa.raft.testkit.host;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.DiskRollbacks;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lets three new hosts suffer {@link DiskRollbacks}. A rollback hits all groups of a host, so each group gets a voter on all three. */
final class HostRollbacks implements DiskRollbacks.Servers {

    private final HostCluster cluster;

    /** The cluster must not have started. */
    HostRollbacks(HostCluster cluster) {
        this.cluster = cluster;
        cluster.groups.clear();
        for (int id = 1; id <= 2; id++) {
            SimulatedGroup group = new SimulatedGroup(cluster, id, cluster.hosts.subList(0, 3));
            group.corruptsDatabases = false; // a leader with a corrupt database would not stay
            cluster.groups.add(group);
        }
    }

    void run(Coverage coverage) {
        DiskRollbacks rollbacks =
                new DiskRollbacks(this, cluster.groups.size(), cluster.plan, cluster.world, cluster.coverage);
        rollbacks.rollBackMinorities();
        rollbacks.corruptLastWrite();
        cluster.groups.forEach(SimulatedGroup::awaitQuiescence);
        cluster.groups.forEach(group -> group.oracle.fullCheck());
        coverage.count(HostCounter.ROLLBACKS_NOTICED, cluster.coverage.of(Counter.ROLLBACKS_NOTICED));
        coverage.count(HostCounter.ROLLBACKS_BEHIND_DATABASES, cluster.coverage.of(Counter.ROLLBACKS_BEHIND_DATABASES));
        if (!Plan.isTimed(cluster.plan.seed())) { // timers need the oracle
            rollbacks.rollBackMajority();
            coverage.count(HostCounter.CONTRADICTIONS_KEPT);
        }
    }

    @Override
    public void start(int id) {
        SimulatedHost host = process(id);
        host.start();
        for (SimulatedGroup group : cluster.groups) {
            if (!host.runtime().groups().contains(group.id)) {
                cluster.awaitResult("the creation of " + group, host.runtime().create(group.id, group.voters()));
            }
        }
    }

    @Override
    public void crash(int id) {
        if (process(id).isUp()) {
            process(id).crash();
        }
    }

    @Override
    public void close(int id) {
        process(id).close();
    }

    @Override
    public SimulatedHost process(int id) {
        return cluster.hosts.get(id - 1);
    }

    @Override
    public Runnable image(int id) {
        SimulatedHost host = process(id);
        return host.image(cluster.groups.stream()
                .map(group -> host.database(group).contents)
                .toList());
    }

    @Override
    public Optional<RaftNode> node(int id, int group) {
        return process(id).replicaEvenIfFailed(group).map(replica -> replica.node);
    }

    @Override
    public Object state(int id, int group) {
        return process(id).replicaEvenIfFailed(group).orElseThrow().count();
    }

    @Override
    public CompletableFuture<?> write(int id, int group) {
        return cluster.groups
                .get(group - 1)
                .write(process(id).replicaEvenIfFailed(group).orElseThrow());
    }

    @Override
    public SafetyOracle oracle(int group) {
        return cluster.groups.get(group - 1).oracle;
    }

    @Override
    public void expectContradiction(int id) {
        cluster.groups.forEach(SimulatedGroup::stopChecking);
        process(id).expectContradiction();
    }

    @Override
    public void advance(long nanos) {
        cluster.advance(nanos);
    }
}
