package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.http.ClientSecurity;
import io.balsa.raft.text.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A server's startup configuration.
 *
 * @param id its node id
 * @param cluster name of the cluster
 * @param peers the initial members, which include this server unless it is self-managed; or, if it joins, current members
 * @param startup what it does with an empty directory
 * @param ports where it listens, and for whom
 * @param data its directory
 * @param timing its timeouts
 * @param snapshots when it takes snapshots, and which one it begins with
 * @param serving how it serves clients
 * @param events how it logs events
 */
public record ServerSettings(
        long id,
        String cluster,
        Peers peers,
        Startup startup,
        Ports ports,
        Path data,
        Timing timing,
        SnapshotSettings snapshots,
        Serving serving,
        EventLogConfig events) {

    /**
     * What a server does with an empty directory.
     *
     * @param mode whether it bootstraps, joins, or finds that out by itself
     * @param explicitBootstrap whether a new cluster waits for an operator to bootstrap it
     */
    public record Startup(StartMode mode, boolean explicitBootstrap) {}

    /**
     * Where it listens.
     *
     * @param peers for its peers
     * @param clients for clients
     * @param security which peers are let in
     * @param clientSecurity which clients are let in
     */
    public record Ports(Endpoint peers, Endpoint clients, PeerSecurity security, ClientSecurity clientSecurity) {}

    /**
     * How clients are served.
     *
     * @param leaseReads whether leaders may answer lease reads
     * @param forward whether it passes writes on to the leader, instead of sending clients there
     * @param page whether browsers are shown how the cluster is
     */
    public record Serving(boolean leaseReads, boolean forward, boolean page) {}

    /** How long a follower waits for a leader, and how often a leader shows that it lives. */
    public record Timing(Duration electionTimeout, Duration heartbeat) {}

    /**
     * When a snapshot is taken, and what of the log is kept then.
     *
     * @param everyEntries after so many applied entries; 0 for never because of that
     * @param everyBytes after so many bytes of them; 0 for never because of that
     * @param trailingEntries how many entries that it covers are kept
     * @param seed an exported snapshot that an empty directory is begun with
     */
    public record SnapshotSettings(long everyEntries, long everyBytes, long trailingEntries, Optional<Path> seed) {}

    public ServerSettings {
        if (ports.clients.isHttps() && !ports.clientSecurity.usesTls()) {
            throw new IllegalArgumentException("--http serves plain HTTP unless --http-tls-certificate is given");
        }
        StartMode mode = startup.mode;
        boolean joins = mode == StartMode.Manual.JOIN;
        boolean listed = peers.addresses().containsKey(id);
        if (mode == StartMode.Manual.BOOTSTRAP && !listed) {
            throw new IllegalArgumentException("the id " + id + " is not in the peer list, which has "
                    + peers.addresses().keySet());
        }
        if (joins && listed) {
            throw new IllegalArgumentException("a joining server must not be in its own peer list, which has "
                    + peers.addresses().keySet() + "; list only existing members");
        }
        if (joins && isEverywhere(ports.peers) && isEverywhere(ports.clients)) {
            throw new IllegalArgumentException("a joining server needs a reachable host in --listen or --http");
        }
    }

    /**
     * Where clients are told to find this server: its client API on {@code port}. A host that means "all interfaces" is
     * no place to go to, so then it is the host that the peers use.
     */
    public URI clientAddress(int port) {
        String host = isEverywhere(ports.clients) ? hostAmongPeers() : ports.clients.host();
        Endpoint.Scheme scheme = ports.clientSecurity.usesTls() ? Endpoint.Scheme.HTTPS : Endpoint.Scheme.HTTP;
        return URI.create(new Endpoint(scheme, host, port).toString());
    }

    static boolean isEverywhere(Endpoint address) {
        InetAddress bound = new InetSocketAddress(address.host(), 0).getAddress();
        return bound != null && bound.isAnyLocalAddress();
    }

    private String hostAmongPeers() {
        StartMode mode = startup.mode;
        if (mode == StartMode.Manual.JOIN) {
            return ports.peers.host();
        }
        URI own = mode instanceof SelfManaged managed && !peers.addresses().containsKey(id)
                ? managed.address()
                : peers.addressOf(id);
        return Endpoint.parse(own.toString()).host();
    }
}
