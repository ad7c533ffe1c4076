package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.http.ClientSecurity;
import io.balsa.raft.text.Endpoint;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A server's startup configuration.
 *
 * @param id the node id
 * @param cluster the cluster's name
 * @param peers the initial members, which include this server unless it is self-managed. A joining server lists the
 *     current members instead.
 * @param startup how a server with an empty directory starts
 * @param ports the listen addresses and their security
 * @param data the data directory
 * @param timing the Raft timeouts
 * @param snapshots the snapshot settings
 * @param serving the features for clients
 * @param events the event log's settings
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
     * How a server with an empty directory starts.
     *
     * @param mode whether the server bootstraps, joins, or decides by itself
     * @param explicitBootstrap whether a new cluster waits for an operator to bootstrap it
     * @param automaticBootstrap whether it otherwise starts by itself, even beyond loopback
     */
    public record Startup(StartMode mode, boolean explicitBootstrap, boolean automaticBootstrap) {}

    /**
     * The listen addresses and their security.
     *
     * @param peers the listen address for Raft peers
     * @param clients the listen address for clients
     * @param security how peers are authenticated
     * @param clientSecurity how clients are authenticated
     */
    public record Ports(Endpoint peers, Endpoint clients, PeerSecurity security, ClientSecurity clientSecurity) {}

    /**
     * The features for clients.
     *
     * @param leaseReads whether the leader serves lease reads
     * @param forward whether a follower forwards writes to the leader instead of redirecting the client
     * @param page whether the live page is served
     */
    public record Serving(boolean leaseReads, boolean forward, boolean page) {}

    /** The {@code RaftConfig} settings of these names. An empty {@code applyWindow} follows the election timeout. */
    public record Timing(
            Duration electionTimeout, Duration heartbeat, Duration maxQueueDelay, Optional<Duration> applyWindow) {}

    /**
     * When the server takes a snapshot, and how much of the log it keeps. An empty value leaves the library's default.
     *
     * @param everyEntries the number of applied entries between snapshots; 0 disables this trigger
     * @param everyBytes the size of the applied entries between snapshots; 0 disables this trigger
     * @param trailingEntries how many entries stay in the log although the snapshot covers them
     * @param seed an exported snapshot that initializes an empty directory
     */
    public record SnapshotSettings(
            OptionalLong everyEntries, OptionalLong everyBytes, OptionalLong trailingEntries, Optional<Path> seed) {}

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
        if (joins && ports.peers.isWildcard() && ports.clients.isWildcard()) {
            throw new IllegalArgumentException("a joining server needs a reachable host in --listen or --http");
        }
    }

    /**
     * Returns the URL that this server announces to clients. Clients cannot connect to a wildcard address, so in that
     * case the URL has the host that the peers use.
     */
    public URI clientAddress(int port) {
        String host = ports.clients.isWildcard() ? hostAmongPeers() : ports.clients.host();
        Endpoint.Scheme scheme = ports.clientSecurity.usesTls() ? Endpoint.Scheme.HTTPS : Endpoint.Scheme.HTTP;
        return URI.create(new Endpoint(scheme, host, port).toString());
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
