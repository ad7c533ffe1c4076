package io.balsa.raft.benchmarks.support;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.nio.file.Path;

/** A cluster of one node in this process, with a file store and no automatic snapshots. */
public final class SoleNode {

    private SoleNode() {}

    /** Returns the node once it leads. */
    public static RaftNode start(StateMachine machine, Path dir, LocalNetwork network) {
        RaftNode node = RaftNode.builder()
                .cluster("benchmark")
                .id(1)
                .member(1, "local")
                .stateMachine(machine)
                .storage(FileStorage.open(dir))
                .transport(network.transport())
                .config(RaftConfig.builder()
                        .snapshots(SnapshotConfig.builder()
                                .everyEntries(0)
                                .everyBytes(0)
                                .build())
                        .build())
                .build();
        node.start();
        var _ = node.awaitLeader().join();
        return node;
    }
}
