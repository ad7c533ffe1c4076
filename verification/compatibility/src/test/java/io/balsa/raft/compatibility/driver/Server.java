package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A node or a host of {@link Counters}, with an endpoint. It takes snapshots only on request, and keeps no log behind them. */
public final class Server implements AutoCloseable {

    public static final String CLUSTER = "counters";

    /** Reports how many commands this process has applied to a group, and how many queries it has evaluated. */
    public static final String APPLIED_ROUTE = "/applied";

    /** A standalone node with one database, or a host with a database for each group. */
    public enum Kind {
        MEMORY_NODE,
        SQLITE_NODE,
        ROCKSDB_NODE,
        HOST;

        public Database database(int group) {
            return switch (this) {
                case MEMORY_NODE -> Database.MEMORY;
                case SQLITE_NODE -> Database.SQLITE;
                case ROCKSDB_NODE -> Database.ROCKSDB;
                case HOST -> Database.ofGroup(group);
            };
        }
    }

    private final Map<Integer, Counters> counters = new ConcurrentHashMap<>();
    private final Kind kind;
    private final Counters.Version version;
    private final Path directory;
    private final HttpTransport transport;
    private RaftNode node;
    private RaftHost host;
    private RaftEndpoint endpoint;

    /** Starts member {@code id} of {@code peers}, whose ids count from 1. */
    public Server(Kind kind, int id, Path directory, URI client, List<URI> peers) {
        this(kind, Counters.Version.FIRST, id, directory, client, peers);
    }

    Server(Kind kind, Counters.Version version, int id, Path directory, URI client, List<URI> peers) {
        this.kind = kind;
        this.version = version;
        this.directory = directory;
        transport = HttpTransport.builder()
                .listen(peers.get(id - 1).getAuthority())
                .reconnect(Duration.ofMillis(20), Duration.ofMillis(200))
                .build();
        serve(kind == Kind.HOST ? startHost(id) : startNode(id, peers), client);
    }

    /** Takes the constructor's arguments. SIGTERM closes the server, and the end of standard input kills it. */
    public static void main(String[] args) throws IOException {
        run(args, Counters.Version.FIRST);
    }

    static void run(String[] args, Counters.Version version) throws IOException {
        List<URI> addresses = Stream.of(args).skip(3).map(URI::create).toList();
        Server server = new Server(
                Kind.valueOf(args[0]),
                version,
                Integer.parseInt(args[1]),
                Path.of(args[2]),
                addresses.get(0),
                addresses.subList(1, addresses.size()));
        Runtime.getRuntime().addShutdownHook(new Thread(server::close));
        System.out.println("ok");
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(1);
    }

    public RaftNode node() {
        return node;
    }

    public RaftHost host() {
        return host;
    }

    private RaftConfig config() {
        return RaftConfig.builder()
                .electionTimeout(version.electionTimeout())
                .heartbeatInterval(Duration.ofMillis(100))
                .leaseReads(true)
                .divergenceInterval(16) // compares the versions' hashes many times in a short test
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(1L << 40)
                        .trailingEntries(0)
                        .build())
                .build();
    }

    private RaftEndpoint.Builder startNode(int id, List<URI> peers) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster(CLUSTER)
                .id(id)
                .config(config())
                .storage(FileStorage.open(directory.resolve("raft")))
                .transport(transport)
                .stateMachine(stateMachine(0));
        version.addMembers(builder, id, peers);
        node = builder.build();
        node.start();
        return RaftEndpoint.builder(node);
    }

    private RaftEndpoint.Builder startHost(int id) {
        host = RaftHost.builder()
                .cluster(CLUSTER)
                .id(id)
                .config(config())
                .storage(SharedFileStorage.open(directory.resolve("raft")))
                .transport(transport)
                .stateMachines(this::stateMachine)
                .build();
        host.start();
        return RaftEndpoint.builder(host);
    }

    private StateMachine stateMachine(int group) {
        Counters created = new Counters(kind.database(group), directory.resolve("database-" + group), version);
        counters.put(group, created);
        return created.machine();
    }

    private void serve(RaftEndpoint.Builder builder, URI client) {
        endpoint = builder.listen(client.getAuthority())
                .admin()
                .livePage()
                .links(transport::links)
                .queries((group, query) -> counters.get(group).query(query))
                .route(Route.of("GET", APPLIED_ROUTE, Right.READ, request -> {
                    Counters group = counters.get(request.group());
                    String json = "{\"applied\": " + group.applied() + ", \"queried\": " + group.queried() + "}";
                    return Response.of(200, "application/json", json.getBytes(UTF_8));
                }))
                .start();
    }

    @Override
    public void close() {
        endpoint.close();
        if (kind == Kind.HOST) {
            host.close();
        } else {
            node.close();
        }
    }
}
