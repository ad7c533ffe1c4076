package io.balsa.raft.testkit.host;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.load.LoadedGroup;
import io.balsa.raft.testkit.load.Overload;
import io.balsa.raft.testkit.plan.Trait;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Episodes in which one group is overloaded. A slow host is slow for all its groups, which share its apply workers. */
record LoadEpisodes(HostCluster cluster, SimulatedGroup group) implements LoadedGroup {

    List<Episode> all() {
        Overload overload = new Overload(this, cluster.world, cluster.plan, cluster.coverage);
        return List.of(
                new Episode("overload", () -> checkService(overload)),
                new Episode("overload with faults", () -> overload.during(new BusyEpisodes(cluster)::injectFaults)));
    }

    /** A corrupt database is a fault that has not ended, so no service is required of its group. */
    private void checkService(Overload overload) {
        if (group.application.has(Trait.DURABLE)
                && group.hosts.stream().anyMatch(host -> host.database(group).isCorrupt())) {
            return;
        }
        group.corruptsDatabases = false;
        overload.checkService(leader().orElseThrow());
        group.corruptsDatabases = true;
        cluster.coverage.count(HostCounter.OVERLOADS);
    }

    @Override
    public List<SimulatedHost> processes() {
        return cluster.hosts;
    }

    @Override
    public List<Replica> replicas() {
        return group.replicasOn(group.hosts).stream()
                .map(replica -> new Replica(replica.host, replica.node))
                .toList();
    }

    @Override
    public CompletableFuture<?> write(RaftNode node) {
        return write(node, Long.BYTES);
    }

    CompletableFuture<?> write(RaftNode node, int bytes) {
        long command = group.clientHistory.newCommand();
        CompletableFuture<Applied> result =
                node.propose(ByteBuffer.allocate(bytes).putLong(command).array());
        group.checkWrite(command, result);
        return result;
    }

    @Override
    public void advance(long nanos) {
        cluster.advance(nanos);
    }
}
