package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Creates a host's first replicas, one by one or in a batch. The power may fail during a batch. */
final class Creations {

    private final HostCluster cluster;
    private final SimulatedHost host;

    Creations(HostCluster cluster, SimulatedHost host) {
        this.cluster = cluster;
        this.host = host;
    }

    void run() {
        if (cluster.draws.chance(0.7)) {
            createTogether();
        }
        for (SimulatedGroup group : missing()) {
            cluster.awaitResult("the creation of " + group, create(group));
        }
    }

    /** A creation that has completed must survive the crash (D3). Each other group must open, or else be absent. */
    private void createTogether() {
        host.diskFaults().cutPowerAfter(cluster.draws.nextBoolean() ? 1 + cluster.draws.nextInt(12) : 0);
        List<SimulatedGroup> groups = missing();
        List<CompletableFuture<RaftNode>> results = new ArrayList<>();
        for (SimulatedGroup group : groups) {
            results.add(create(group).whenComplete((node, failure) -> countBatch(failure == null)));
        }
        cluster.await(
                "G3",
                "the creations on " + host,
                MAX_WAIT,
                () -> !host.isUp() || results.stream().allMatch(CompletableFuture::isDone));
        if (host.isUp()) {
            results.forEach(CompletableFuture::join);
        }
        host.recover();
        for (int i = 0; i < groups.size(); i++) {
            if (HostCluster.hasSucceeded(results.get(i))
                    && !hasStore(groups.get(i), results.get(i).join())) {
                throw new Violation("D3", host + " has lost the store of " + groups.get(i) + " after its creation");
            }
        }
    }

    private void countBatch(boolean created) {
        if (host.unstartedReplicas() > (created ? 0 : 1)) {
            cluster.coverage.count(created ? HostCounter.BATCHED_CREATIONS : HostCounter.INTERRUPTED_CREATIONS);
        }
    }

    private boolean hasStore(SimulatedGroup group, RaftNode created) {
        return host.replica(group)
                .filter(replica -> replica.node.identity().equals(created.identity()))
                .isPresent();
    }

    private List<SimulatedGroup> missing() {
        return cluster.groups.stream()
                .filter(group ->
                        group.hosts.contains(host) && !host.runtime().groups().contains(group.id))
                .toList();
    }

    private CompletableFuture<RaftNode> create(SimulatedGroup group) {
        return host.runtime().create(group.id, group.voters());
    }
}
