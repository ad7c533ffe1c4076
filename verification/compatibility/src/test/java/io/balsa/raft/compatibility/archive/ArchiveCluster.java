package io.balsa.raft.compatibility.archive;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** The servers of an archive, running in this process on the jars of any release. They share a {@link LocalNetwork}. */
final class ArchiveCluster implements AutoCloseable {

    static final String NAME = "archive";

    /** The directory of the databases, which the servers can rebuild from their stores. */
    static final String DATABASES = "databases";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** One server's replica of one group. */
    record Replica(RaftNode node, Application application) {

        /** Waits until the replica has applied this index and no deadline is near. */
        List<String> stateAfter(long index) {
            await(() -> get(node.read(ReadPolicy.LOCAL, index, application::isSettled)));
            return get(node.read(ReadPolicy.LOCAL, index, application::state));
        }
    }

    private final LocalNetwork network = new LocalNetwork(1);
    private final SortedMap<Integer, RaftNode> nodes = new TreeMap<>();
    private final SortedMap<Integer, RaftHost> hosts = new TreeMap<>();
    private final Map<Path, Application> applications = new ConcurrentHashMap<>();
    private final ArchiveKind kind;
    private final Path directory;

    private ArchiveCluster(ArchiveKind kind, Path directory) {
        this.kind = kind;
        this.directory = directory;
    }

    /** Starts the archive's servers. In an empty directory they bootstrap a cluster. */
    static ArchiveCluster start(ArchiveKind kind, Path directory) {
        ArchiveCluster cluster = new ArchiveCluster(kind, directory);
        try {
            IntStream.rangeClosed(1, kind.servers()).forEach(cluster::startServer);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    static Path storeOf(Path directory, int server) {
        return directory.resolve("server-" + server);
    }

    static String addressOf(int server) {
        return "http://127.0.0.1:" + (7000 + server); // nothing listens there or dials it
    }

    static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(PATIENCE)
                .until(condition);
    }

    ArchiveKind kind() {
        return kind;
    }

    RaftHost host() {
        return hosts.get(1);
    }

    /** Starts an empty server, and makes it a voter of each group. Returns its id. */
    int addServer() {
        int id = kind.servers() + 1;
        startServer(id);
        for (int group : kind.groups()) {
            onLeader(group, leader -> leader.membership().addVoter(id, addressOf(id)));
        }
        return id;
    }

    /** The group's replicas, except a witness. */
    List<Replica> replicas(int group) {
        return (kind.isHost() ? hosts : nodes)
                .keySet().stream()
                        .filter(id -> !kind.isWitness(id))
                        .map(id -> replica(id, group))
                        .toList();
    }

    Replica replica(int server, int group) {
        return new Replica(node(server, group), applications.get(databaseOf(server, group)));
    }

    RaftNode node(int server, int group) {
        return kind.isHost() ? hosts.get(server).group(group) : nodes.get(server);
    }

    /** Waits for a leader that has applied its log. */
    RaftNode leader(int group) {
        return onLeader(group, node -> node.read(ReadPolicy.LINEARIZABLE, () -> node));
    }

    /** Sends a request to the group's leader, and again while it is refused for lack of one. */
    <T> T onLeader(int group, Function<RaftNode, CompletableFuture<T>> request) {
        List<T> result = new ArrayList<>();
        await(() -> {
            for (Replica replica : replicas(group)) {
                replica.node().terminated().getNow(null); // throws the reason for which the node has stopped
                try {
                    if (replica.node().status().isLeader()) {
                        return result.add(get(request.apply(replica.node())));
                    }
                } catch (CompletionException e) {
                    if (!(e.getCause() instanceof NotLeaderException)) {
                        throw e;
                    }
                }
            }
            return false;
        });
        return result.get(0);
    }

    private void startServer(int id) {
        if (kind.isHost()) {
            startHost(id);
        } else {
            startNode(id);
        }
    }

    private void startNode(int id) {
        Storage storage = FileStorage.open(storeOf(directory, id));
        RaftNode.Builder builder = RaftNode.builder()
                .cluster(NAME)
                .id(id)
                .applicationLevels(1, 2)
                .config(config(id))
                .storage(kind == ArchiveKind.ENCRYPTED_NODE ? EncryptedSnapshots.encrypting(storage) : storage)
                .transport(network.transport());
        initialMembers().forEach(member -> builder.member(member.id().value(), member.address()));
        if (id > kind.servers()) {
            builder.join();
        }
        if (kind.isWitness(id)) {
            builder.witness();
        } else {
            builder.stateMachine(newMachine(id, 0));
        }
        nodes.put(id, builder.build());
        nodes.get(id).start();
    }

    private void startHost(int id) {
        boolean isEmpty = !Files.exists(storeOf(directory, id));
        RaftHost host = RaftHost.builder()
                .cluster(NAME)
                .id(id)
                .config(config(id))
                .storage(SharedFileStorage.open(storeOf(directory, id)))
                .transport(network.transport())
                .stateMachines(group -> newMachine(id, group))
                .build();
        hosts.put(id, host);
        host.start();
        if (isEmpty) {
            for (int group : kind.groups()) {
                get(id > kind.servers() ? host.join(group, initialMembers()) : host.create(group, initialMembers()));
            }
        }
    }

    private List<Member> initialMembers() {
        return IntStream.rangeClosed(1, kind.servers())
                .mapToObj(id -> Member.of(id, addressOf(id)))
                .toList();
    }

    /** Except beside a witness, the log keeps every entry, so that a new member replays them all. */
    private RaftConfig config(int id) {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofSeconds(5))
                .heartbeatInterval(Duration.ofMillis(50))
                .divergenceInterval(4)
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(kind.isWitness(id) ? 8 : 100_000)
                        .trailingEntries(kind == ArchiveKind.WITNESS ? 0 : 100_000)
                        .build())
                .build();
    }

    private StateMachine newMachine(int server, int group) {
        Application application = kind.application(group, databaseOf(server, group));
        applications.put(databaseOf(server, group), application);
        return application.machine();
    }

    private Path databaseOf(int server, int group) {
        return directory.resolve(DATABASES).resolve("server-" + server + "-group-" + group);
    }

    @Override
    public void close() {
        nodes.values().forEach(RaftNode::close);
        hosts.values().forEach(RaftHost::close);
        network.close();
    }
}
