package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.admin.HealthApi;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.routing.Router;
import io.balsa.raft.remote.server.LiveApi;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;

/** A replicated counter. Each node serves it as group 7, below {@code /raft} in an HTTP server of its own. */
final class CounterCluster implements AutoCloseable {

    static final int GROUP = 7;

    private record Server(HttpServer http, LiveApi live) {}

    private final Nodes nodes;
    private final Path directory;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Long, Server> running = new TreeMap<>();
    private final Map<NodeId, String> addresses = new ConcurrentHashMap<>();

    CounterCluster(String name, Path directory) {
        this.nodes = new Nodes(name);
        this.directory = directory;
    }

    static String token(String right) {
        return right + "-0123456789abcdef";
    }

    static String peer(long id) {
        return "http://127.0.0.1:" + id; // a LocalNetwork never dials it
    }

    Path data(long id) {
        return directory.resolve("data-" + id);
    }

    /** Starts a node, which joins if it is not among the members. */
    void start(long id, long... members) throws IOException {
        RaftNode.Builder builder = builder(id, members);
        start(Arrays.stream(members).anyMatch(member -> member == id) ? builder : builder.join());
    }

    /** Starts a node whose only initial member is itself, at this peer address. */
    void startAlone(long id, String address) throws IOException {
        start(builder(id).member(id, address));
    }

    /** Starts a self-managed node whose initial members are 1, 2 and 3. */
    void start(long id, MembershipPolicy policy) throws IOException {
        start(builder(id, 1, 2, 3).selfManaged(peer(id), policy));
    }

    /** Starts a node that waits for an explicit bootstrap, and whose initial members are 1, 2 and 3. */
    void startExplicit(long id) throws IOException {
        start(builder(id, 1, 2, 3).explicitBootstrap());
    }

    /** Like {@link #startExplicit(long)}, but with another address for member 3. */
    void startExplicit(long id, String thirdAddress) throws IOException {
        start(builder(id, 1, 2).member(3, thirdAddress).explicitBootstrap());
    }

    private RaftNode.Builder builder(long id, long... members) {
        RaftNode.Builder builder = nodes.builder(id)
                .stateMachine(new Counter())
                .applicationLevels(1, 2)
                .storage(FileStorage.on(new NioDisk(data(id))));
        Arrays.stream(members).forEach(member -> builder.member(member, peer(member)));
        return builder;
    }

    private void start(RaftNode.Builder builder) throws IOException {
        RaftNode node = nodes.start(builder);
        running.put(node.identity().node().value(), serve(node));
    }

    private Server serve(RaftNode node) throws IOException {
        IntFunction<RaftNode> groups = group -> {
            if (group != GROUP) {
                throw new HttpProblem(404, "no group " + group);
            }
            return node;
        };
        AddressBook book = id -> Optional.ofNullable(addresses.get(id));
        LiveApi live = new LiveApi(groups, book);
        List<Route> routes = new ArrayList<>(live.routes());
        routes.addAll(new AdminApi(groups, book, Optional.empty()).routes());
        routes.addAll(new HealthApi(groups, book, List::of).routes());
        AccessControl.Builder access = AccessControl.builder();
        List.of("read", "write", "admin").forEach(right -> access.token(right, token(right), Right.parse(right)));
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/raft", new Router(routes, access.build(), Limits.defaults()));
        http.setExecutor(threads);
        http.start();
        addresses.put(
                node.identity().node(), "http://127.0.0.1:" + http.getAddress().getPort() + "/raft");
        return new Server(http, live);
    }

    String url(long id) {
        return addresses.get(NodeId.of(id));
    }

    /** Makes the other nodes name this client address for a node. */
    void advertise(long id, String url) {
        addresses.put(NodeId.of(id), url);
    }

    RaftNode node(long id) {
        return nodes.get(id);
    }

    RaftNode leader() {
        return nodes.leader();
    }

    /** Asks the next leader if an election comes between, because a command that was refused for that was not applied. */
    int increment() {
        for (int attempt = 1; ; attempt++) {
            try {
                return Integer.parseInt(
                        new String(leader().propose(new byte[1]).join().result(), UTF_8));
            } catch (CompletionException e) {
                if (attempt == 3 || !(e.getCause() instanceof NotLeaderException)) {
                    throw e;
                }
            }
        }
    }

    void stop(long id) {
        Server server = running.remove(id);
        server.live().close();
        server.http().stop(0);
        nodes.stop(id);
    }

    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Override
    public void close() {
        stopAll();
        threads.shutdownNow();
        nodes.close();
    }
}
