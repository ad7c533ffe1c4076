package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.storage.MemoryHostStorage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Hosts with real sockets and stores in memory, and balsa.jar's commands for them. A host keeps its peer address over restarts. */
final class ShardCluster implements AutoCloseable {

    final RaftConfig.Builder config = RaftConfig.builder()
            .electionTimeout(Duration.ofMillis(600))
            .heartbeatInterval(Duration.ofMillis(50))
            .transferOnClose(false);
    Duration patience = Duration.ofSeconds(20);

    private final Map<Integer, ShardServer> servers = new TreeMap<>();
    private final Map<Integer, MemoryHostStorage> stores = new HashMap<>();
    private final Map<Integer, String> peers = new HashMap<>();

    void start(int... ids) {
        for (int id : ids) {
            String listen =
                    URI.create(peers.getOrDefault(id, "http://127.0.0.1:0")).getAuthority();
            MemoryHostStorage store = stores.computeIfAbsent(id, host -> new MemoryHostStorage());
            servers.put(id, ShardServer.start(id, listen, store, config.build()));
            peers.put(id, servers.get(id).member().address());
        }
    }

    /** Starts a new host at the peer address of a stopped one. */
    void startInPlaceOf(int id, int stopped) {
        peers.put(id, peer(stopped));
        start(id);
    }

    void stop(int... ids) {
        Arrays.stream(ids).forEach(id -> servers.remove(id).close());
    }

    /** Restarts hosts with empty stores. */
    void wipe(int... ids) {
        stop(ids);
        Arrays.stream(ids).forEach(stores::remove);
        start(ids);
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

    /** Creates the groups from 0, writes to each, and waits until they are healthy and idle. */
    void create(int groups, int... ids) {
        balsa(0, "group create 0-" + (groups - 1) + " --hosts " + members(ids), ids);
        try (RaftClient client = client()) {
            IntStream.range(0, groups)
                    .mapToObj(group -> client.group(group).propose(("key=" + group).getBytes(UTF_8)))
                    .toList()
                    .forEach(write -> write.join());
        }
        await().atMost(patience)
                .until(() -> Arrays.stream(ids).allMatch(id -> host(id).status().quiescent() == groups));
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
        await().atMost(patience)
                .untilAsserted(() -> assertThat(balsa(exitCode, command, seeds)).contains(expected));
    }

    /** Checks the exit code, and returns both output streams. Without seeds, it names every running host. */
    String balsa(int exitCode, String command, int... seeds) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        String cluster = (seeds.length == 0
                        ? servers.keySet().stream()
                        : Arrays.stream(seeds).boxed())
                .map(this::url)
                .collect(Collectors.joining(","));
        String timeout = command.contains("--timeout") ? "" : " --timeout " + patience.toSeconds() + "s";
        String line = command + timeout + " --cluster " + cluster;
        int actual = BalsaMain.commandLine().setOut(writer).setErr(writer).execute(line.split(" ", -1));
        assertThat(actual).as("%s printed %s", command, output).isEqualTo(exitCode);
        return output.toString();
    }

    @Override
    public void close() {
        servers.values().parallelStream().forEach(ShardServer::close);
    }
}
