package io.balsa.raft.testkit.host;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.load.FullLinks;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs {@link FullLinks} on the first group of new hosts. The other groups are idle, and share its links. */
record FullHostLinks(HostCluster cluster) implements FullLinks.Cluster {

    void run(Coverage coverage) {
        try {
            cluster.groups.forEach(group -> group.corruptsDatabases = false);
            cluster.bootstrap();
            cluster.settle();
            new FullLinks(this, cluster.plan, cluster.world, cluster.network)
                    .check(group().awaitLeader(cluster.hosts).node, coverage);
            coverage.count(HostCounter.FULL_LINKS);
        } finally {
            cluster.world.end();
        }
    }

    private SimulatedGroup group() {
        return cluster.groups.get(0);
    }

    @Override
    public List<RaftNode> replicas() {
        return group().replicasOn(cluster.hosts).stream()
                .<RaftNode>map(replica -> replica.node)
                .toList();
    }

    @Override
    public List<RaftNode> leaders() {
        return cluster.groups.stream()
                .flatMap(group -> group.leaderOn(group.hosts).stream())
                .<RaftNode>map(leader -> leader.node)
                .toList();
    }

    @Override
    public CompletableFuture<?> write(RaftNode leader, int bytes) {
        return new LoadEpisodes(cluster, group()).write(leader, bytes);
    }

    @Override
    public void stop(int server) {
        SimulatedHost host = cluster.hosts.get(server - 1);
        host.crash();
        advance(2 * HostCluster.ELECTION_TIMEOUT);
        cluster.groups.stream().filter(group -> group.survives(host)).forEach(SimulatedGroup::awaitQuiescence);
    }

    @Override
    public void start(int server) {
        cluster.hosts.get(server - 1).start();
    }

    @Override
    public boolean isQuiescent() {
        return cluster.isSettled();
    }

    @Override
    public void advance(long nanos) {
        cluster.advance(nanos);
    }
}
