package io.balsa.raft.benchmarks.peers;

import io.balsa.raft.benchmarks.load.CoordinationClient;
import io.balsa.raft.benchmarks.node.Peers;
import io.balsa.raft.benchmarks.node.Server;
import io.balsa.raft.benchmarks.node.ServerSetup;
import io.balsa.raft.benchmarks.node.Subject;
import java.io.IOException;

/** Starts nodes of the other Raft libraries, and of ZooKeeper. */
public final class PeerServers implements Peers {

    @Override
    public Server open(Subject subject, ServerSetup setup) throws IOException {
        return switch (subject) {
            case JGROUPS_RAFT -> new JgroupsServer(setup);
            case SOFA_JRAFT -> new JraftServer(setup);
            case RATIS -> new RatisServer(setup);
            case ZOOKEEPER -> new ZooKeeperNode(setup);
            default -> throw new IllegalArgumentException(subject + " is not a peer");
        };
    }

    @Override
    public CoordinationClient connectToZooKeeper(String address) {
        return new CuratorClient(address);
    }
}
