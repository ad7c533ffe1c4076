package io.balsa.raft.testkit.load;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.world.SimulatedProcess;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A cluster of nodes, or one group on hosts, as {@link Overload} sees it. */
public interface LoadedGroup {

    /** One incarnation of a node, and the server or host that runs it. */
    record Replica(SimulatedProcess process, RaftNode node) {}

    /** All servers or hosts, including those that are down. */
    List<? extends SimulatedProcess> processes();

    /** The running replicas. */
    List<Replica> replicas();

    /** Proposes a small command, whose outcome the run checks as usual. */
    CompletableFuture<?> write(RaftNode node);

    /** Advances virtual time. */
    void advance(long nanos);

    /** The leader with the highest term. */
    default Optional<Replica> leader() {
        return replicas().stream()
                .filter(replica -> replica.node.status().isLeader())
                .max(Comparator.comparingLong(replica -> replica.node.status().term()));
    }
}
