package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Three nodes or hosts on real files, each with an endpoint, and {@code balsa verify} to compare them. */
final class VerifiedCluster implements AutoCloseable {

    private static final List<Member> MEMBERS = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> Member.of(id, "local:" + id))
            .toList();

    /** What a command printed, and how it exited. */
    record Run(int exitCode, String out, String err) {

        JsonNode json() {
            return JsonMapper.shared().readTree(out);
        }

        /** The state of each replica of the group at this position. */
        List<String> states(int position) {
            return json().path("groups")
                    .path(position)
                    .path("replicas")
                    .valueStream()
                    .map(replica -> replica.path("state").asString())
                    .toList();
        }
    }

    private record Server(IntFunction<RaftNode> groups, Runnable stop, RaftEndpoint endpoint) {}

    private final Nodes nodes = new Nodes("ledger").config(config -> config.forwardProposals(true));
    final LocalNetwork network = nodes.network;

    private final Path directory;
    private final Map<Integer, Server> servers = new TreeMap<>();

    VerifiedCluster(Path directory) {
        this.directory = directory;
    }

    void startNode(int id, StateMachine machine) {
        RaftNode node = nodes.start(nodes.builder(id, 3)
                .storage(FileStorage.open(directory.resolve("raft-" + id)))
                .stateMachine(machine));
        servers.put(id, new Server(group -> node, node::close, serve(RaftEndpoint.builder(node))));
    }

    void startHost(int id, IntFunction<StateMachine> machines, List<Integer> groups) {
        RaftHost host = nodes.start(nodes.hostBuilder(id)
                .storage(SharedFileStorage.open(directory.resolve("raft-" + id)))
                .stateMachines(machines));
        servers.put(id, new Server(host::group, host::close, serve(RaftEndpoint.builder(host))));
        groups.forEach(group -> host.create(group, MEMBERS).join());
    }

    private static RaftEndpoint serve(RaftEndpoint.Builder endpoint) {
        AccessControl.Builder access = AccessControl.builder();
        access.token("admin", token("admin"), Right.parse("admin"));
        access.token("user", token("user"), Right.parse("read,write"));
        return endpoint.access(access.build()).admin().start();
    }

    private static String token(String caller) {
        return caller + "-0123456789abcdef";
    }

    RaftNode node(int id, int group) {
        return servers.get(id).groups().apply(group);
    }

    RaftNode leader(int group) {
        return Nodes.leaderAmong(
                servers.keySet().stream().map(id -> node(id, group)).toList());
    }

    /** Commits a transfer, and waits until every running replica has applied it. */
    void transfer(int group, String command) {
        Applied applied = await().ignoreExceptions()
                .until(() -> leader(group).propose(command.getBytes(UTF_8)).join(), Objects::nonNull);
        servers.keySet().stream()
                .map(id -> node(id, group).awaitApplied(applied.index()))
                .forEach(CompletableFuture::join);
    }

    Run verify(String... options) throws IOException {
        return verifyAs("admin", options);
    }

    Run verifyAs(String caller, String... options) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), token(caller));
        String cluster = servers.values().stream()
                .map(server -> server.endpoint().uri().toString())
                .collect(Collectors.joining(","));
        List<String> arguments =
                new ArrayList<>(List.of("verify", "--cluster", cluster, "--token-file", token.toString()));
        arguments.addAll(List.of(options));
        Result result = InProcess.run(BalsaMain.commandLine(), arguments);
        return new Run(result.exitCode(), result.out(), result.err());
    }

    void stop(int id) {
        Server server = servers.remove(id);
        server.endpoint().close();
        server.stop().run();
    }

    @Override
    public void close() {
        List.copyOf(servers.values()).parallelStream()
                .forEach(server -> server.endpoint().close());
        nodes.close();
    }
}
