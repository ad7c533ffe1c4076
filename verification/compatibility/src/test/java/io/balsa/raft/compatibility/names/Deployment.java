package io.balsa.raft.compatibility.names;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.compatibility.archive.Zips;
import io.balsa.raft.compatibility.driver.Client;
import io.balsa.raft.compatibility.driver.CoordinationServer;
import io.balsa.raft.compatibility.driver.FailingCounters;
import io.balsa.raft.compatibility.driver.SampleStores;
import io.balsa.raft.compatibility.driver.Server;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.file.FileStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The servers that the request scripts address, all in this process. {@code $NAME} stands for a server's client address
 * and {@code $NAME_peer} for its peer address.
 */
final class Deployment {

    /**
     * {@code kv2} and {@code kv3} wait to join {@code kv1}. The {@code managed} servers form a self-managed cluster, and
     * {@code waiting} cannot form one. Each {@code explicit} server awaits its own bootstrap, and the {@code window} servers
     * were bootstrapped without their third voter. {@code coordination} is a host whose {@code $lease} has a key and a lock.
     * {@code poisoned} is a host whose group 0 has stopped at a command. Nothing listens at {@code absent}.
     * {@code $tables} is a store with tables, and {@code $archive} is an archive that {@code balsa archive} wrote.
     */
    private static final List<String> SERVERS = List.of(
            "kv1",
            "kv2",
            "kv3",
            "node",
            "host1",
            "host2",
            "host3",
            "managed1",
            "managed2",
            "managed3",
            "waiting",
            "explicit1",
            "explicit2",
            "window1",
            "window2",
            "coordination",
            "poisoned",
            "absent");

    private static final Path ARCHIVE = Path.of("../../raft-cli/src/test/resources/io/balsa/raft/cli/archive/layout-1");
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    private final Map<String, String> variables = new HashMap<>();
    private final StringWriter kvStoreOutput = new StringWriter();
    private final Path directory;
    private final Server node;
    private final List<Server> hosts;
    private final RaftHost coordination;

    Deployment(Path directory) throws IOException {
        this.directory = directory;
        variables.put("dir", directory.toString());
        List<URI> free = LocalCluster.freeAddresses(2 * SERVERS.size());
        for (int i = 0; i < SERVERS.size(); i++) {
            variables.put(SERVERS.get(i), free.get(2 * i).toString());
            variables.put(SERVERS.get(i) + "_peer", free.get(2 * i + 1).toString());
        }
        variables.put("kv2_alias", "http://localhost:" + uri("kv2_peer").getPort());
        Files.writeString(directory.resolve("batch"), "{\"commands\": [{\"op\": \"increment\", \"key\": \"n\"}]}");
        Zips.unpack(Path.of("src/test/golden/9b2e6f15/stores.zip"), directory.resolve("stores"));
        variables.put(
                "tables",
                directory.resolve("stores").resolve(SampleStores.TABLES).toString());
        variables.put("archive", copy(ARCHIVE, directory.resolve("archive")).toString());
        Stream.of(1, 2, 3).forEach(this::startKvStore);
        for (int id = 1; id <= 3; id++) {
            startSelfManaged("managed" + id, id, "1=$managed1_peer,2=$managed2_peer,3=$managed3_peer");
        }
        startSelfManaged("waiting", 1, "1=$waiting_peer,2=$absent_peer,3=$absent");
        for (int id = 1; id <= 2; id++) {
            startKvStore(
                    "explicit" + id,
                    1,
                    "--explicit-bootstrap --election-timeout 5s --peers 1=$explicit" + id + "_peer",
                    new StringWriter());
            storeFirstEntryWithEmptySeat(id);
            startKvStore(
                    "window" + id,
                    id,
                    "--election-timeout 5s --peers 1=$window1_peer,2=$window2_peer,3=$absent_peer",
                    new StringWriter());
        }
        coordination = CoordinationServer.host(
                        directory.resolve("coordination"), uri("coordination"), uri("coordination_peer"))
                .host();
        takeLease();
        poison();
        node = new Server(
                Server.Kind.MEMORY_NODE, 1, directory.resolve("node"), uri("node"), List.of(uri("node_peer")));
        List<URI> peers = List.of(uri("host1_peer"), uri("host2_peer"), uri("host3_peer"));
        hosts = Stream.of(1, 2, 3)
                .map(id -> new Server(Server.Kind.HOST, id, directory.resolve("host" + id), uri("host" + id), peers))
                .toList();
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }

    private void takeLease() {
        balsa("group create 0 --hosts 1=$coordination_peer --cluster $coordination");
        Coordinator coordinator =
                Coordinator.of(Client.connect(expand("$coordination")).group(0));
        Lease lease = coordinator.lease(Duration.ofHours(1)).join();
        coordinator.put("leased", "text", lease).join();
        coordinator.lock("lock", lease, "holder").join();
        String listed = balsa("lease list --json --cluster $coordination");
        variables.put(
                "lease", JsonFields.MAPPER.readTree(listed).required("lease").asString());
    }

    private void poison() {
        RaftHost host = FailingCounters.host(directory.resolve("poisoned"), uri("poisoned"), uri("poisoned_peer"))
                .host();
        balsa("group create 0 --hosts 1=$poisoned_peer --cluster $poisoned");
        balsa("upgrade --cluster $poisoned");
        var _ = host.group(0).propose(FailingCounters.POISON.getBytes(UTF_8));
    }

    private String balsa(String line) {
        StringWriter out = new StringWriter();
        BalsaMain.commandLine().setOut(new PrintWriter(out, true)).execute(words(line));
        return out.toString();
    }

    private void startKvStore(int id) {
        String options = "--json --ui --lease-reads --election-timeout 5s --peers 1=$kv1_peer";
        if (id == 1) {
            startKvStore("kv1", id, options, kvStoreOutput);
        } else {
            startKvStore("kv" + id, id, options + " --join", new StringWriter());
        }
    }

    /** Writes the store that release 8 leaves on a {@code window} server. This release would wait for the third voter. */
    private void storeFirstEntryWithEmptySeat(int id) {
        Membership initial = Membership.ofVoters(List.of(
                Member.of(1, uri("window1_peer").toString()),
                Member.of(2, uri("window2_peer").toString()),
                Member.of(3, uri("absent_peer").toString())));
        Map<NodeId, Long> stores = Map.of(NodeId.of(1), 11L, NodeId.of(2), 22L, NodeId.of(3), 0L);
        GroupState first = new GroupState(new Levels(6, 1), History.of(7), true, new TreeMap<>(stores));
        try (FileStorage storage = FileStorage.open(directory.resolve("window" + id))) {
            storage.open(new NodeIdentity("balsa", NodeId.of(id), 11L * id), initial);
            storage.writeHardState(new HardState(1, Optional.empty()));
            storage.append(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(first.encode())));
            storage.sync();
        }
    }

    /** These servers keep the default election timeout, because they listen for five of them before they bootstrap. */
    private void startSelfManaged(String name, int id, String peers) {
        startKvStore(name, id, "--self-managed --voters 5 --peers " + peers, new StringWriter());
    }

    private void startKvStore(String name, int id, String options, StringWriter output) {
        String[] arguments = words("server %s --id %d --listen %s --http %s --data $dir/%s"
                .formatted(
                        options,
                        id,
                        uri(name + "_peer").getAuthority(),
                        uri(name).getAuthority(),
                        name));
        PrintWriter out = new PrintWriter(output, true);
        new Thread(() -> KvStoreMain.commandLine().setOut(out).execute(arguments), name).start();
    }

    /** What {@code kvstore server --json} has printed. */
    String kvStoreOutput() {
        return kvStoreOutput.toString();
    }

    RaftNode node() {
        return node.node();
    }

    RaftHost coordination() {
        return coordination;
    }

    RaftHost host() {
        return hosts.get(0).host();
    }

    /** Stops the node and the hosts, and corrupts a copy of the node's store in {@code $dir/corrupt}. */
    void stopAndCorrupt() throws IOException {
        node.close();
        hosts.forEach(Server::close);
        Path copy = Files.createDirectory(directory.resolve("corrupt"));
        try (Stream<Path> files = Files.list(directory.resolve("node").resolve("raft"))) {
            for (Path file : files.toList()) {
                byte[] bytes = Files.readAllBytes(file);
                if (file.toString().endsWith(".snap")) {
                    bytes[bytes.length - 1] ^= 1;
                }
                Files.write(copy.resolve(file.getFileName()), bytes);
            }
        }
    }

    String[] words(String line) {
        return Stream.of(line.split(" ", -1)).map(this::expand).toArray(String[]::new);
    }

    String expand(String text) {
        return VARIABLE.matcher(text)
                .replaceAll(name ->
                        Matcher.quoteReplacement(Objects.requireNonNull(variables.get(name.group(1)), name.group())));
    }

    private URI uri(String variable) {
        return URI.create(variables.get(variable));
    }
}
