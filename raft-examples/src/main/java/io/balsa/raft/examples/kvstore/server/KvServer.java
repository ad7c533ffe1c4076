package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.examples.kvstore.http.KvApi;
import io.balsa.raft.examples.kvstore.http.KvHttpServer;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.live.LivePage;
import io.balsa.raft.remote.live.ServerPage;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.Transport;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A running server of the store: a node, and the client API in front of it. */
public final class KvServer implements AutoCloseable {

    private static final Duration GRACE = Duration.ofSeconds(1);

    private final RaftNode node;
    private final KvHttpServer http;
    private final LeaderAnnouncer announcer;
    private final ExpiryTicker ticker;
    private final URI clientAddress;
    private final Optional<ServerPage> page;

    /**
     * What a server is made of, besides its settings: where tests put other parts in.
     *
     * @param state holds the data
     * @param disk holds the files
     * @param network what stands between the node and its transport
     */
    public record Parts(KvState state, Disk disk, UnaryOperator<Transport> network) {

        /** With nothing between the node and its transport. */
        public Parts(KvState state, Disk disk) {
            this(state, disk, UnaryOperator.identity());
        }

        public static Parts usual(ServerSettings settings) {
            return new Parts(new KvStateMachine(), new NioDisk(settings.data()));
        }
    }

    /**
     * Takes the ports, then opens the directory, then joins the cluster: a taken port leaves the directory as it was.
     *
     * @throws IOException if the port for clients is taken, or the snapshot to begin with is no good
     * @throws io.balsa.raft.transport.TransportException if the port for servers is
     */
    public static KvServer start(ServerSettings settings, Parts parts) throws IOException {
        if (!Files.exists(settings.data().resolve("identity"))) { // an existing store may no longer use these addresses
            settings.peers().requireDialable();
        }
        KvHttpServer http = bindHttp(settings);
        try {
            if (settings.snapshots().seed().isPresent()) {
                seedStore(settings, settings.snapshots().seed().get(), parts.disk());
            }
            return new KvServer(settings, parts, http);
        } catch (RuntimeException | IOException e) {
            http.close();
            throw e;
        }
    }

    /** Initializes an empty data directory from an exported snapshot of the same cluster. */
    private static void seedStore(ServerSettings settings, Path file, Disk disk) throws IOException {
        String source;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            ExportedSnapshot exported = ExportedSnapshot.read(in);
            source = exported.cluster();
            if (source.equals(settings.cluster())) {
                long storeId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
                OfflineStore.on(disk)
                        .seed(new NodeIdentity(source, NodeId.of(settings.id()), storeId), exported.info(), in);
                return;
            }
        } catch (IOException e) {
            String reason = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
            throw new IOException("the snapshot in " + file + " cannot be used: " + reason, e);
        }
        throw new IOException("the snapshot in " + file + " comes from cluster '" + source + "', not from '"
                + settings.cluster() + "'");
    }

    private KvServer(ServerSettings settings, Parts parts, KvHttpServer http) {
        this.http = http;
        NodeAssembly.Assembled assembled = NodeAssembly.assemble(settings, parts);
        node = assembled.node();
        AddressBook addresses = id -> addressOf(id, node, parts.state());
        page = // before the start, not to miss the first election
                settings.serving().page() ? Optional.of(ServerPage.start(node, 0, addresses)) : Optional.empty();
        try {
            node.start();
        } catch (RuntimeException e) {
            page.ifPresent(ServerPage::close);
            node.close();
            throw e;
        }
        // A leader cut off from its majority gives up within two election timeouts, and says so better than a timeout.
        Duration deadline = settings.timing().electionTimeout().multipliedBy(2).plus(GRACE);
        clientAddress = settings.clientAddress(http.port());
        KvApi api = new KvApi(node, parts.state(), deadline, addresses, settings.data(), assembled.transport()::links);
        page.ifPresent(live -> api.serve(LivePage.readOnly(live.stream())));
        http.start(api);
        ticker = ExpiryTicker.start(node, parts.state());
        announcer = LeaderAnnouncer.start(node, clientAddress, http.tls());
    }

    /** The replicated address is current for the leader, whatever its release, but may be stale for a former one. */
    private static Optional<String> addressOf(NodeId id, RaftNode node, KvState state) {
        Optional<String> replicated = state.clientAddress(id.value());
        Optional<String> announced =
                Optional.ofNullable(node.clientAddresses().known().get(id));
        boolean leads =
                node.status().leader().filter(leader -> leader.id().equals(id)).isPresent();
        return leads ? replicated.or(() -> announced) : announced.or(() -> replicated);
    }

    private static KvHttpServer bindHttp(ServerSettings settings) throws IOException {
        Endpoint address = settings.ports().clients();
        try {
            return KvHttpServer.bind(address, settings.ports().clientSecurity());
        } catch (IOException | IllegalArgumentException e) {
            String reason = e.getMessage() == null ? "unknown host" : e.getMessage();
            throw new IOException("cannot listen on --http " + address + ": " + reason, e);
        }
    }

    /** Where clients reach it. */
    public URI clientAddress() {
        return clientAddress;
    }

    /** Completes when the node has stopped, exceptionally if by a failure. */
    public CompletableFuture<Void> terminated() {
        return node.terminated();
    }

    /** Stops the node first, so that the requests under way get an answer, then the client API. */
    @Override
    public void close() {
        announcer.close();
        ticker.close();
        page.ifPresent(ServerPage::close);
        node.close();
        http.close();
    }
}
