package io.balsa.raft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.compatibility.driver.Client;
import io.balsa.raft.compatibility.driver.Server;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RemoteGroup;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/** Processes of {@link Server} and {@link Client}, each of any build. This build's admin client operates them. */
final class MixedCluster implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Server.Kind kind;
    private final Class<?> application;
    private final Path directory;
    private final List<URI> peers;
    private final List<URI> endpoints;
    private final Map<Integer, Program> servers = new TreeMap<>();
    private final List<Program> clients = new ArrayList<>();
    private final List<Integer> groups = new ArrayList<>();
    private final AdminClient admin;
    private final RaftClient client;

    MixedCluster(Server.Kind kind, int size, Path directory) throws IOException {
        this(kind, Server.class, size, directory);
    }

    /** The servers run {@code application}, which takes the arguments of {@link Server}. */
    MixedCluster(Server.Kind kind, Class<?> application, int size, Path directory) throws IOException {
        this.kind = kind;
        this.application = application;
        this.directory = directory;
        List<URI> free = LocalCluster.freeAddresses(2 * size);
        peers = free.subList(0, size);
        endpoints = free.subList(size, 2 * size);
        admin = AdminClient.builder().servers(endpoints).timeout(PATIENCE).build();
        client = Client.connect(endpoint(1).toString());
    }

    /** Starts all servers, with one group of each database on hosts, and a client of each of {@code clientBuilds}. */
    void bootstrap(Build build, List<Build> clientBuilds) throws IOException {
        for (int id = 1; id <= peers.size(); id++) {
            launch(id, build, application);
        }
        startClients(clientBuilds);
        for (Program server : servers.values()) {
            server.awaitOk();
        }
        for (int group : kind == Server.Kind.HOST ? List.of(0, 1, 2) : List.of(0)) {
            addGroup(group);
            eventually(() -> assertThat(libraryLevel(group)).isEqualTo(build.libraryLevel()));
        }
    }

    void startClients(List<Build> builds) throws IOException {
        for (Build build : builds) {
            clients.add(program(build, Client.class, build.name()));
        }
    }

    /** Starts a client program, which takes a name and an endpoint. The caller closes it. */
    Program program(Build build, Class<?> main, String name) throws IOException {
        return new Program(
                build,
                directory.resolve("clients"),
                main,
                List.of(name, endpoint(1).toString()));
    }

    void addGroup(int group) throws IOException {
        if (kind == Server.Kind.HOST) {
            endpoints.forEach(endpoint -> admin.host(endpoint).create(group, members()));
        }
        useGroup(group);
        eventually(() -> assertThat(libraryLevel(group)).isGreaterThan(1)); // it has its first entry
    }

    /** Includes an existing group in the checks. */
    void useGroup(int group) throws IOException {
        groups.add(group);
        tellClients("use-group", Integer.toString(group));
    }

    void start(int id, Build build) throws IOException {
        start(id, build, application);
    }

    /** Starts several servers at once. */
    void start(Map<Integer, Build> builds) throws IOException {
        for (Map.Entry<Integer, Build> server : builds.entrySet()) {
            launch(server.getKey(), server.getValue(), application);
        }
        for (int id : builds.keySet()) {
            servers.get(id).awaitOk();
        }
    }

    /** Starts a program that takes the arguments of {@link Server}. */
    void start(int id, Build build, Class<?> main) throws IOException {
        launch(id, build, main).awaitOk();
    }

    private Program launch(int id, Build build, Class<?> main) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                kind.name(),
                Integer.toString(id),
                data(id).toString(),
                endpoint(id).toString()));
        peers.forEach(peer -> arguments.add(peer.toString()));
        Program server = new Program(build, data(id), main, arguments);
        servers.put(id, server);
        return server;
    }

    void terminate(int id) {
        servers.get(id).terminate();
        servers.remove(id);
    }

    void kill(int id) {
        servers.remove(id).close();
    }

    void killAll() {
        List.copyOf(servers.keySet()).forEach(this::kill);
    }

    /** Moves a stopped server's directory aside, so that a failed test still has its log. */
    void wipe(int id) throws IOException {
        Files.move(data(id), Files.createTempDirectory(directory, "wiped").resolve(data(id).getFileName()));
    }

    /** Sends a command through this build's client, and returns the number that it results in. */
    long propose(int group, String command) {
        byte[] result =
                client.group(group).propose(command.getBytes(UTF_8)).join().result();
        return Long.parseLong(new String(result, UTF_8));
    }

    long read(int group, String counter) {
        byte[] answer = client.group(group)
                .read(ReadPolicy.LINEARIZABLE, counter.getBytes(UTF_8))
                .join();
        return Long.parseLong(new String(answer, UTF_8));
    }

    /** A figure of {@link Server#APPLIED_ROUTE}. */
    long count(int id, int group, String figure) {
        return admin.http()
                .sendTo(endpoint(id), "GET", Server.APPLIED_ROUTE + "?group=" + group)
                .json()
                .required(figure)
                .asLong();
    }

    /** Runs a command of {@link Client} in each client. */
    void tellClients(String... words) throws IOException {
        for (Program program : clients) {
            program.run(words);
        }
    }

    List<Program> clients() {
        return List.copyOf(clients);
    }

    /** Has each client write, read and repeat old commands in every group. */
    void check() throws IOException {
        tellClients("check");
    }

    /** Makes a server lead every group and serve the clients, and checks that all others follow without a problem. */
    void lead(int id) throws IOException {
        for (int group : groups) {
            eventually(() -> {
                if (!status(id, group).path("role").asString().equals("leader")) {
                    admin.group(group).transferLeadership(id);
                }
            });
        }
        check();
        for (int group : groups) {
            long committed = status(id, group).path("commitIndex").asLong();
            for (int server : servers.keySet()) {
                eventually(() -> {
                    JsonNode health = admin.group(group).health(endpoint(server));
                    assertThat(health.path("appliedIndex").asLong()).isGreaterThanOrEqualTo(committed);
                    assertThat(kindsOfProblems(health)).as("%s", health).isEmpty();
                });
            }
        }
    }

    List<String> problems(int id, int group) {
        return kindsOfProblems(admin.group(group).health(endpoint(id)));
    }

    private static List<String> kindsOfProblems(JsonNode health) {
        return health.path("problems")
                .valueStream()
                .map(problem -> problem.required("kind").asString())
                .toList();
    }

    /** Takes a snapshot of each group on every running server, and returns the lowest indexes by group. */
    Map<Integer, Long> snapshot() {
        Map<Integer, Long> indexes = new TreeMap<>();
        for (int group : groups) {
            for (int id : servers.keySet()) {
                JsonNode snapshot = admin.group(group).snapshot(endpoint(id));
                indexes.merge(group, snapshot.path("index").asLong(), Math::min);
            }
        }
        return indexes;
    }

    /** Waits until a server has the snapshots whose indexes {@link #snapshot} returned, or later ones. */
    void awaitSnapshots(int id, Map<Integer, Long> snapshots) {
        snapshots.forEach((group, index) -> eventually(
                () -> assertThat(status(id, group).path("snapshotIndex").asLong())
                        .as("the snapshot of group %d on server %d", group, id)
                        .isGreaterThanOrEqualTo(index)));
    }

    void activate(int group, int level) {
        admin.group(group).activate(OptionalInt.of(level), OptionalInt.empty());
    }

    int libraryLevel(int group) {
        return admin.group(group).features().path("active").path("library").asInt();
    }

    JsonNode status(int id, int group) {
        return admin.group(group).status(endpoint(id));
    }

    List<Integer> groups() {
        return List.copyOf(groups);
    }

    List<Member> members() {
        return IntStream.range(0, peers.size())
                .mapToObj(i -> Member.of(i + 1, peers.get(i).toString()))
                .toList();
    }

    /** A group as this build's client reaches it. */
    RemoteGroup group(int group) {
        return client.group(group);
    }

    AdminClient admin() {
        return admin;
    }

    URI endpoint(int id) {
        return endpoints.get(id - 1);
    }

    Path data(int id) {
        return directory.resolve("server-" + id);
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(HttpCallException.class)
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        client.close();
        clients.forEach(Program::close);
        servers.values().forEach(Program::close);
    }
}
