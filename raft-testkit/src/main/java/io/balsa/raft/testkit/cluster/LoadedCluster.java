package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.load.LoadedGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The committed members of a run, as the target of an overload. A witness serves no requests, so it gets no load. */
record LoadedCluster(ClusterRun run) implements LoadedGroup {

    @Override
    public List<SimulatedServer> processes() {
        return run.servers();
    }

    @Override
    public List<Replica> replicas() {
        return run.servers().stream()
                .filter(server -> server.hasStepped()
                        && !server.isWitness()
                        && run.tracker().committed().contains(server.id()))
                .map(server -> new Replica(server, server.node().orElseThrow()))
                .toList();
    }

    @Override
    public CompletableFuture<?> write(RaftNode node) {
        return run.write(node);
    }

    @Override
    public void advance(long nanos) {
        run.advance(nanos);
    }
}
