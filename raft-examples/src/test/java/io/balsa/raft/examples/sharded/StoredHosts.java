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
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.PrintWriter;
import java.io.StringWriter;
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
import org.awaitility.core.ConditionFactory;

/** Hosts with real storage and endpoints, for the tests of {@code --all-groups}. A restarted host keeps its peer address. */
final class StoredHosts implements AutoCloseable {

    static final RaftConfig QUICK = RaftConfig.builder()
            .electionTimeout(Duration.ofMillis(600))
            .heartbeatInterval(Duration.ofMillis(50))
            .transferOnClose(false)
            .build();

    private final Path directory;
    private final RaftConfig config;
    private final Map<Integer, ShardServer> running = new ConcurrentSkipListMap<>();
    private final Map<Integer, Member> members = new HashMap<>();

    /** What a command printed. */
    record Printed(String out, String err) {}

    StoredHosts(Path directory, RaftConfig config) {
        this.directory = directory;
        this.config = config;
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }

    Path data(int id) {
        return directory.resolve("host-" + id);
    }

    void start(int... ids) {
        Arrays.stream(ids).forEach(id -> start(id, builder -> {}));
    }

    void start(int id, Consumer<RaftHost.Builder> settings) {
        String listen =
                members.containsKey(id) ? URI.create(member(id).address()).getAuthority() : "127.0.0.1:0";
        HttpTransport transport = HttpTransport.builder().listen(listen).build();
        RaftHost.Builder builder = RaftHost.builder()
                .cluster(ShardServer.CLUSTER)
                .id(id)
                .storage(SharedFileStorage.builder(new NioDisk(data(id)))
                        .segmentBytes(1 << 20)
                        .build())
                .transport(transport)
                .config(config)
                .stateMachines(group -> new Shard());
        settings.accept(builder);
        RaftHost host = builder.build();
        host.start();
        members.put(id, Member.of(id, "http://" + transport.address()));
        running.put(
                id,
                new ShardServer(
                        host, member(id), RaftEndpoint.builder(host).admin().start()));
    }

    void stop(int id) {
        running.remove(id).close();
    }

    RaftHost host(int id) {
        return running.get(id).host();
    }

    Member member(int id) {
        return members.get(id);
    }

    List<Member> members(int... ids) {
        return Arrays.stream(ids).mapToObj(this::member).toList();
    }

    /** Creates the groups from {@code first} to {@code last} on these hosts, and waits for their leaders. */
    void create(int first, int last, int... hosts) {
        for (int group = first; group <= last; group++) {
            int id = group;
            Arrays.stream(hosts)
                    .mapToObj(host -> host(host).create(id, members(hosts)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        for (int group = first; group <= last; group++) {
            leader(group);
        }
    }

    RaftNode leader(int group) {
        return eventually()
                .until(
                        () -> running.values().stream()
                                .filter(server -> server.host().groups().contains(group))
                                .map(server -> server.host().group(group))
                                .filter(node -> node.status().isLeader()
                                        && node.health().ready())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    void write(int group, String value) {
        eventually()
                .ignoreExceptions()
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
        return " --cluster "
                + Arrays.stream(ids)
                        .mapToObj(id -> running.get(id).endpoint().uri().toString())
                        .collect(Collectors.joining(","));
    }

    /** Runs a command and checks its exit code. */
    static Printed balsa(int exitCode, String command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int actual = BalsaMain.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(command.split(" ", -1));
        assertThat(actual).as("%s printed %s%s", command, out, err).isEqualTo(exitCode);
        return new Printed(out.toString(), err.toString());
    }

    @Override
    public void close() {
        running.values().parallelStream().forEach(ShardServer::close);
        running.clear();
    }
}
