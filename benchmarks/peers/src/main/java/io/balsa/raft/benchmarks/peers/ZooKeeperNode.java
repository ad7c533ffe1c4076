package io.balsa.raft.benchmarks.peers;

import io.balsa.raft.benchmarks.node.Server;
import io.balsa.raft.benchmarks.node.ServerSetup;
import io.balsa.raft.benchmarks.node.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Properties;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A member of a ZooKeeper ensemble, with the settings of ZooKeeper's sample configuration. Each has three ports. */
final class ZooKeeperNode implements Server {

    private static final String LOOPBACK = "127.0.0.1";
    private static final int MEMBERS = Subject.ZOOKEEPER.processes();

    private final QuorumPeer peer;
    private final int clientPort;

    ZooKeeperNode(ServerSetup setup) throws IOException {
        System.setProperty("zookeeper.admin.enableServer", "false");
        System.setProperty("zookeeper.forceSync", "yes"); // the default
        clientPort = setup.ports().get(2 * MEMBERS + setup.id() - 1);
        QuorumPeerConfig config = configure(setup);
        peer = new QuorumPeer();
        QuorumPeerMain main = new QuorumPeerMain() {
            @Override
            protected QuorumPeer getQuorumPeer() {
                return peer;
            }
        };
        new Thread(() -> run(main, config), "zookeeper").start();
    }

    private QuorumPeerConfig configure(ServerSetup setup) throws IOException {
        Files.createDirectories(setup.dir());
        Files.writeString(setup.dir().resolve("myid"), String.valueOf(setup.id()));
        Properties settings = new Properties();
        settings.setProperty("tickTime", "2000");
        settings.setProperty("initLimit", "10");
        settings.setProperty("syncLimit", "5");
        settings.setProperty("dataDir", setup.dir().toAbsolutePath().toString());
        settings.setProperty("clientPortAddress", LOOPBACK);
        settings.setProperty("clientPort", String.valueOf(clientPort));
        List<Integer> ports = setup.ports();
        for (int i = 0; i < MEMBERS; i++) {
            settings.setProperty("server." + (i + 1), LOOPBACK + ":" + ports.get(i) + ":" + ports.get(MEMBERS + i));
        }
        QuorumPeerConfig config = new QuorumPeerConfig();
        try {
            config.parseProperties(settings);
        } catch (QuorumPeerConfig.ConfigException e) {
            throw new IOException("cannot configure ZooKeeper", e);
        }
        return config;
    }

    /** Blocks until the member shuts down. */
    private static void run(QuorumPeerMain main, QuorumPeerConfig config) {
        try {
            main.runFromConfig(config);
        } catch (IOException | AdminServerException e) {
            throw new IllegalStateException("cannot start ZooKeeper", e);
        }
    }

    /** Not before all members have joined: a leader with one follower has less to do. */
    @Override
    public boolean leads() {
        Leader leader = peer.leader;
        return leader != null
                && peer.getZabState() == QuorumPeer.ZabState.BROADCAST
                && leader.getForwardingFollowers().size() == MEMBERS - 1;
    }

    @Override
    public String openEndpoint() {
        return LOOPBACK + ":" + clientPort;
    }

    @Override
    public void close() {
        peer.shutdown();
    }
}
