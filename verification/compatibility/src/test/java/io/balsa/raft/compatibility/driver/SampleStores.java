package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A node and a host whose data has what the fifth release added: commit records, snapshot trees, failed commands, hash epochs
 * with seals, and term starts. The node has a tree, and the host has a group of each {@link Database} and one with a tree.
 * From the seventh release on, a second node has {@link SampleTables}. From library level 7 on, two more have
 * {@link SampleSkips} and {@link SampleDeletes}.
 *
 * <p>The golden files hold what {@link #create} wrote and what {@link #resume} made of it, so neither may change its commands.
 */
public final class SampleStores {

    /** The store of the node. */
    public static final String NODE = "node";

    /** The store of the host. */
    public static final String HOST = "host";

    /** The store of the node with tables. */
    public static final String TABLES = "tables";

    /** The store of the node with skipped commands, which also has tables. */
    public static final String SKIPS = "skips";

    /** The store of the node that deletes rows in RocksDB. */
    public static final String DELETES = "deletes";

    /** The directory of the databases, which the groups can rebuild from the stores. */
    public static final String DATABASES = "databases";

    /** A directory that no later start needs. */
    public static final String SCRATCH = "scratch";

    /** The groups of the host. The last has the tree. */
    public static final List<Integer> GROUPS = List.of(0, 1, 2, 3);

    /** The groups with SQLite and RocksDB. */
    public static final List<Integer> GROUPS_WITH_DATABASES = List.of(1, 2);

    private static final String COUNTER = "counter";
    private static final int COMMANDS_COUNTED_PER_ROUND = 2;
    private static final int HASH_INTERVAL = 16;
    private static final int HOST_RESULTS_VERSION = 1;
    private static final int NODE_RESULTS_VERSION = 2;

    private interface Work {
        void run(String name, RaftNode replica) throws IOException;
    }

    private final Map<String, Long> lastIndexes = new TreeMap<>();
    private final Map<Integer, Counters> counters = new TreeMap<>();
    private final Path directory;

    public SampleStores(Path directory) {
        this.directory = directory;
    }

    /** Takes {@code create} or {@code resume}, and the directory. */
    public static void main(String[] args) throws IOException {
        SampleStores stores = new SampleStores(Path.of(args[1]));
        switch (args[0]) {
            case "create" -> stores.create();
            case "resume" -> stores.resume();
            default -> throw new IllegalArgumentException(args[0]);
        }
        System.out.println("ok");
    }

    private void create() throws IOException {
        run(config(0, HASH_INTERVAL), (name, replica) -> {
            SqlServer.retry(() -> replica.features().activate(new Levels(latestLevel(), 1)));
            writeRound(name, replica);
        });
        RaftConfig config = config(HOST_RESULTS_VERSION, HASH_INTERVAL);
        run(config, (name, replica) -> {
            awaitNewEpoch(name, replica);
            writeRound(name, replica);
        });
        sealDatabases(config);
        run(config, (name, replica) -> {
            writeRound(name, replica);
            replica.snapshots().trigger().join();
            writeRound(name, replica);
        });
        runNode(config(NODE_RESULTS_VERSION, HASH_INTERVAL), (name, replica) -> {
            awaitNewEpoch(name, replica); // this one is in no snapshot
            writeRound(name, replica);
        });
        SampleTables.create(directory.resolve(TABLES));
        SampleSkips.create(directory.resolve(SKIPS));
        runDeletes();
    }

    /**
     * A sole voter starts an epoch only if it does not know its hash, so it has no seal then. A database that has run without hashes
     * is in that state. When it is rebuilt, the replay computes the hash, and seals it.
     */
    private void sealDatabases(RaftConfig config) throws IOException {
        runHost(config(HOST_RESULTS_VERSION, 0), this::writeRound);
        runHost(config, (name, replica) -> {
            if (GROUPS_WITH_DATABASES.stream().map(SampleStores::nameOf).anyMatch(name::equals)) {
                awaitNewEpoch(name, replica);
            }
        });
        Files.move(
                directory.resolve(DATABASES),
                Files.createDirectories(directory.resolve(SCRATCH)).resolve(DATABASES));
    }

    /** Checks the counters and every outcome that a session has kept. Then writes one more round, and takes snapshots. */
    public void resume() throws IOException {
        runNode(config(NODE_RESULTS_VERSION, HASH_INTERVAL), this::resume);
        runHost(config(HOST_RESULTS_VERSION, HASH_INTERVAL), this::resume);
        if (Files.exists(directory.resolve(TABLES))) {
            SampleTables.resume(directory.resolve(TABLES));
        }
        if (Files.exists(directory.resolve(SKIPS))) {
            SampleSkips.resume(directory.resolve(SKIPS));
            runDeletes();
        }
    }

    private void runDeletes() throws IOException {
        SampleDeletes.run(
                directory.resolve(DELETES), directory.resolve(DATABASES).resolve(DELETES));
    }

    private void resume(String name, RaftNode replica) throws IOException {
        List<String> rounds = Files.readAllLines(sessionsOf(name));
        for (int round = 0; round < rounds.size(); round++) {
            String[] sessions = rounds.get(round).split(" ", -1);
            expectCount(round, 2, retry(replica, sessions[0], COUNTER));
            expectFailure(retry(replica, sessions[1], FailingCounters.FAIL));
        }
        writeRound(name, replica);
        replica.snapshots().trigger().join();
        expect("the problems of " + name, List.of(), replica.health().problems());
    }

    /** The number of counted commands that a group with a {@link Database} applied in its last run, replayed ones included. */
    public long applied(int group) {
        return counters.get(group).applied();
    }

    /** The compiler would inline this build's constant. */
    private static int latestLevel() {
        try {
            return Levels.class.getField("LATEST_LIBRARY").getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no library level", e);
        }
    }

    /** A leader that does not know its hash appends its no-op and then the epoch. */
    private void awaitNewEpoch(String name, RaftNode replica) {
        replica.awaitApplied(lastIndexes.get(name) + 2).join();
    }

    /** Sends a command that counts and one that fails, each without a session and in a session that keeps its outcome. */
    private void writeRound(String name, RaftNode replica) throws IOException {
        int round = Files.exists(sessionsOf(name))
                ? Files.readAllLines(sessionsOf(name)).size()
                : 0;
        expectCount(round, 1, replica.propose(COUNTER.getBytes(UTF_8)));
        expectFailure(replica.propose(FailingCounters.FAIL.getBytes(UTF_8)));

        RaftSession counted = RaftSession.open(replica.sessions()).join();
        expectCount(round, 2, counted.propose(COUNTER.getBytes(UTF_8)));
        RaftSession failed = RaftSession.open(replica.sessions()).join();
        expectFailure(failed.propose(FailingCounters.FAIL.getBytes(UTF_8)));

        Files.writeString(sessionsOf(name), counted.id() + " " + failed.id() + "\n", CREATE, APPEND);
        lastIndexes.put(name, replica.status().lastIndex());
    }

    private Path sessionsOf(String name) {
        return directory.resolve(name + ".sessions");
    }

    private static CompletableFuture<Applied> retry(RaftNode replica, String session, String command) {
        TreeMap<Long, byte[]> unresolved = new TreeMap<>(Map.of(1L, command.getBytes(UTF_8)));
        return RaftSession.resume(replica.sessions(), Long.parseLong(session), 2, unresolved, SessionRetry.backoff())
                .resolve(1);
    }

    private static void expectCount(int round, int command, CompletableFuture<Applied> outcome) {
        expect(
                "the counter",
                Integer.toString(round * COMMANDS_COUNTED_PER_ROUND + command),
                new String(outcome.join().result(), UTF_8));
    }

    private static void expectFailure(CompletableFuture<Applied> outcome) {
        try {
            throw new AssertionError("expected a failed command, not " + outcome.join());
        } catch (CompletionException e) {
            if (!(e.getCause().getCause() instanceof CommandFailedException failure)) {
                throw e;
            }
            expect("the code of the failure", FailingCounters.CODE, failure.code());
        }
    }

    private static void expect(String what, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(what + ": expected " + expected + ", not " + actual);
        }
    }

    private static RaftConfig config(int resultsVersion, int hashInterval) {
        return RaftConfig.builder()
                .resultsVersion(resultsVersion)
                .divergenceInterval(hashInterval)
                .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                .build();
    }

    private static String nameOf(int group) {
        return "group-" + group;
    }

    private void run(RaftConfig config, Work work) throws IOException {
        runNode(config, work);
        runHost(config, work);
    }

    private void runNode(RaftConfig config, Work work) throws IOException {
        try (RaftNode node = RaftNode.builder()
                .cluster(Server.CLUSTER)
                .id(1)
                .member(1, "one")
                .config(config)
                .storage(FileStorage.open(directory.resolve(NODE)))
                .transport(new LocalNetwork(1).transport())
                .stateMachine(new TreeCounters(directory.resolve(SCRATCH)))
                .build()) {
            node.start();
            SqlServer.retry(node::readIndex);
            work.run(NODE, node);
        }
    }

    /** Starts a sole voter with the default configuration. */
    static RaftNode start(Path store, StateMachine machine) throws IOException {
        RaftNode node = RaftNode.builder()
                .cluster(Server.CLUSTER)
                .id(1)
                .member(1, "one")
                .storage(FileStorage.open(store))
                .transport(new LocalNetwork(1).transport())
                .stateMachine(machine)
                .build();
        node.start();
        SqlServer.retry(node::readIndex);
        return node;
    }

    private void runHost(RaftConfig config, Work work) throws IOException {
        Map<Integer, StateMachine> machines = new TreeMap<>();
        GROUPS.forEach(group -> machines.put(group, stateMachine(group)));
        try (RaftHost host = RaftHost.builder()
                .cluster(Server.CLUSTER)
                .id(1)
                .config(config)
                .storage(SharedFileStorage.open(directory.resolve(HOST)))
                .transport(new LocalNetwork(1).transport())
                .stateMachines(machines::get)
                .build()) {
            host.start();
            for (int group : GROUPS) {
                if (!host.groups().contains(group)) {
                    host.create(group, Membership.ofVoters(List.of(Member.of(1, "one"))))
                            .join();
                }
                SqlServer.retry(host.group(group)::readIndex);
                work.run(nameOf(group), host.group(group));
            }
        }
    }

    private StateMachine stateMachine(int group) {
        if (group == GROUPS.size() - 1) {
            return new TreeCounters(directory.resolve(SCRATCH));
        }
        Path path = directory.resolve(DATABASES).resolve(nameOf(group));
        counters.put(group, new Counters(Database.ofGroup(group), path, new FailingCounters()));
        return counters.get(group).machine();
    }
}
