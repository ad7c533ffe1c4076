package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Hosts with real sockets, and balsa.jar's commands for them. A host keeps its peer address over restarts. */
final class ShardCluster implements AutoCloseable {

    final RaftConfig.Builder config;
    Duration patience = Duration.ofSeconds(20);

    private final Optional<Path> directory;
    private final Map<Integer, ShardServer> servers = new ConcurrentSkipListMap<>();
    private final Map<Integer, HostStorage> stores = new HashMap<>();
    private final Map<Integer, String> peers = new HashMap<>();

    /** A cluster that stores its data in memory. */
    ShardCluster() {
        directory = Optional.empty();
        config = quick();
    }

    /** A cluster that stores its data below the directory. */
    ShardCluster(Path directory, RaftConfig.Builder config) {
        this.directory = Optional.of(directory);
        this.config = config;
    }

    static RaftConfig.Builder quick() {
        return RaftConfig.builder()
                .electionTimeout(Timeouts.ABOVE_PAUSES)
                .heartbeatInterval(Duration.ofMillis(50))
                .transferOnClose(false);
    }

    Path data(int id) {
        return directory.orElseThrow().resolve("host-" + id);
    }

    void start(int... ids) {
        Arrays.stream(ids).forEach(id -> start(id, builder -> {}));
    }

    void start(int id, Consumer<RaftHost.Builder> settings) {
        String listen = URI.create(peers.getOrDefault(id, "http://127.0.0.1:0")).getAuthority();
        HostStorage store = directory.isPresent()
                ? SharedFileStorage.builder(new NioDisk(data(id)))
                        .segmentBytes(1 << 20)
                        .build()
                : stores.computeIfAbsent(id, host -> new MemoryHostStorage());
        RaftHost.Builder builder = ShardServer.host(id, store, config.build());
        settings.accept(builder);
        servers.put(id, ShardServer.start(id, listen, builder));
        peers.put(id, servers.get(id).member().address());
    }

    /** Starts a new host at the peer address of a stopped one. */
    void startInPlaceOf(int id, int stopped) {
        peers.put(id, peer(stopped));
        start(id);
    }

    void stop(int... ids) {
        Arrays.stream(ids).forEach(id -> servers.remove(id).close());
    }

    /** Restarts hosts with empty in-memory stores. */
    void wipe(int... ids) {
        stop(ids);
        Arrays.stream(ids).forEach(stores::remove);
        start(ids);
    }

    /** Runs the action while an in-memory host has an empty store, and then restarts the host on its own store. */
    void withEmptyStore(int id, Runnable action) {
        HostStorage own = stores.get(id);
        wipe(id);
        action.run();
        stop(id);
        stores.put(id, own);
        start(id);
    }

    /** Restarts an in-memory host as if it had crashed before it recorded any commit. */
    void restartWithoutCommitRecords(int id) {
        Map<Integer, NodeIdentity> identities = new HashMap<>();
        host(id).groups()
                .forEach(group -> identities.put(group, host(id).group(group).identity()));
        stop(id);
        HostStorage store = stores.get(id);
        identities.forEach((group, identity) -> {
            try (Storage storage = store.group(group)) {
                storage.open(identity, store.initialMembership(group).orElseThrow());
                storage.writeCommitRecord(CommitRecord.NONE);
            }
        });
        start(id);
    }

    RaftHost host(int id) {
        return servers.get(id).host();
    }

    String url(int id) {
        return servers.get(id).endpoint().uri().toString();
    }

    String peer(int id) {
        return peers.get(id);
    }

    Member member(int id) {
        return Member.of(id, peer(id));
    }

    String members(int... ids) {
        return Arrays.stream(ids).mapToObj(id -> id + "=" + peer(id)).collect(Collectors.joining(","));
    }

    List<Member> memberList(int... ids) {
        return Arrays.stream(ids).mapToObj(this::member).toList();
    }

    /** Creates the groups from {@code first} to {@code last} on these hosts, and waits for their leaders. */
    void createRange(int first, int last, int... hosts) {
        for (int group = first; group <= last; group++) {
            int id = group;
            Arrays.stream(hosts)
                    .mapToObj(host -> host(host).create(id, memberList(hosts)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        for (int group = first; group <= last; group++) {
            leader(group);
        }
    }

    RaftNode leader(int group) {
        return await().until(
                        () -> servers.values().stream()
                                .filter(server -> server.host().groups().contains(group))
                                .map(server -> server.host().group(group))
                                .filter(node -> node.status().isLeader()
                                        && node.health().ready())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    void write(int group, String value) {
        await().ignoreExceptions()
                .until(() ->
                        leader(group).propose(("a=" + value).getBytes(UTF_8)).join() != null);
    }

    String read(int group) {
        return new String(
                leader(group)
                        .query(ReadPolicy.LINEARIZABLE, 0, "a".getBytes(UTF_8))
                        .join(),
                UTF_8);
    }

    /** The {@code --cluster} option for these hosts, with a leading space. */
    String cluster(int... ids) {
        return " --cluster " + Arrays.stream(ids).mapToObj(this::url).collect(Collectors.joining(","));
    }

    /** Creates the groups from 0, writes to each, and waits until they are healthy and idle. */
    void create(int groups, int... ids) {
        balsa(0, "group create 0-" + (groups - 1) + " --hosts " + members(ids), ids);
        try (RaftClient client = client()) {
            IntStream.range(0, groups)
                    .mapToObj(group -> client.group(group).propose(("key=" + group).getBytes(UTF_8)))
                    .toList()
                    .forEach(write -> write.join());
        }
        await().until(() -> Arrays.stream(ids).allMatch(id -> host(id).status().quiescent() == groups));
    }

    /** Checks that the groups have what {@link #create} wrote. */
    void assertDataOf(int groups) {
        try (RaftClient client = client()) {
            for (int group = 0; group < groups; group++) {
                assertThat(client.group(group)
                                .read(ReadPolicy.LINEARIZABLE, "key".getBytes(UTF_8))
                                .join())
                        .asString(UTF_8)
                        .isEqualTo(Integer.toString(group));
            }
        }
    }

    RaftClient client() {
        return RaftClient.of(
                ShardServer.CLUSTER, servers.keySet().stream().map(this::url).toArray(String[]::new));
    }

    void eventually(int exitCode, String command, String expected, int... seeds) {
        await().untilAsserted(() -> assertThat(balsa(exitCode, command, seeds)).contains(expected));
    }

    /** Checks the exit code, and returns both output streams. Without seeds, it names every running host. */
    String balsa(int exitCode, String command, int... seeds) {
        String cluster = (seeds.length == 0
                        ? servers.keySet().stream()
                        : Arrays.stream(seeds).boxed())
                .map(this::url)
                .collect(Collectors.joining(","));
        String timeout = command.contains("--timeout") ? "" : " --timeout " + patience.toSeconds() + "s";
        return run(exitCode, command + timeout + " --cluster " + cluster).both();
    }

    /** Runs a command exactly as given, and checks its exit code. */
    static Result run(int exitCode, String command) {
        return InProcess.run(BalsaMain.commandLine(), List.of(command.split(" ", -1)))
                .exitedWith(exitCode);
    }

    @Override
    public void close() {
        servers.values().parallelStream().forEach(ShardServer::close);
        servers.clear();
    }
}
