package io.balsa.raft.drills.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.drills.witness.JournalNode.Role;
import io.balsa.raft.drills.witness.JournalNode.State;
import io.balsa.raft.drills.witness.NodeProcess.Reply;
import io.balsa.raft.examples.kvstore.Certificates;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fixture of the witness's process tests. Nodes 1 and 2 start as full replicas, node 3 as their witness, and nodes 4 and 5 can join.
 * The peers use mutual TLS, and every stop is a {@code kill -9}. A failed test keeps its logs and data.
 */
@Timeout(1200)
abstract class WitnessedGroup {

    static final Duration PATIENCE = Duration.ofMinutes(3);
    static final int WITNESS = 3;

    private static final int MAX_NODES = 5;
    private static final int HEAP_MEBIBYTES = 768;

    /** For how long something must not happen: several elections. */
    private static final Duration WATCH = Duration.ofSeconds(6);

    private static final Set<String> TEMPORARY = Set.of(
            "NotLeaderException",
            "OutcomeUnknownException",
            "NOT_READY",
            "LAGS",
            "CHANGE_IN_PROGRESS",
            "TRANSFER_IN_PROGRESS",
            "SNAPSHOT_IN_PROGRESS");

    @TempDir
    private static Path keys;

    private static Certificates certificates;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    Writes writes;

    // A test sets these before it starts the nodes.
    State state = State.PLAIN;
    boolean explicitBootstrap;
    Duration electionTimeout = Duration.ofSeconds(1);
    long witnessDiskBytes = Long.MAX_VALUE;
    int witnessHeapMebibytes = HEAP_MEBIBYTES;
    String fullClassPath = System.getProperty("java.class.path");

    private final Map<Integer, NodeProcess> running = new TreeMap<>();
    private final Map<Integer, Role> roles = new HashMap<>(Map.of(WITNESS, Role.WITNESS));
    private List<Integer> ports;

    @BeforeAll
    static void createAuthority() throws IOException {
        certificates = new Certificates(keys);
    }

    @BeforeEach
    void chooseAddresses() throws IOException {
        ports = Ports.free(2 * MAX_NODES);
        writes = new Writes(IntStream.rangeClosed(1, MAX_NODES)
                .mapToObj(this::clientAddress)
                .toList());
    }

    @AfterEach
    void stopAll() {
        writes.close();
        running.values().forEach(node -> node.process().kill());
    }

    // --- processes ---

    void boot() throws Exception {
        start(1, 2, WITNESS);
        awaitVoters(1, 2, WITNESS);
        writes.write(100);
    }

    /** Starts each node in the role that it last had. */
    void start(int... ids) throws IOException, GeneralSecurityException {
        for (int id : ids) {
            if (!Files.exists(keys.resolve("n" + id + ".key"))) {
                certificates.make(JournalNode.CLUSTER, id);
            }
        }
        for (int id : ids) {
            JournalNode.Settings settings = settingsOf(id);
            String classPath = settings.role() == Role.FULL ? fullClassPath : System.getProperty("java.class.path");
            int heap = settings.role() == Role.FULL ? HEAP_MEBIBYTES : witnessHeapMebibytes;
            assertThat(running.put(id, new NodeProcess(settings, classPath, heap, directory)))
                    .isNull();
        }
    }

    void startAs(Role role, int id) throws IOException, GeneralSecurityException {
        roles.put(id, role);
        start(id);
    }

    private JournalNode.Settings settingsOf(int id) {
        Role role = roles.getOrDefault(id, Role.FULL);
        return new JournalNode.Settings(
                id,
                role,
                state,
                explicitBootstrap,
                Map.of(1, address(1), 2, address(2), WITNESS, address(WITNESS)),
                address(id),
                clientAddress(id),
                dataOf(id).toString(),
                keys.toString(),
                role == Role.WITNESS ? witnessDiskBytes : Long.MAX_VALUE,
                electionTimeout);
    }

    /** Returns the log of a node that must fail to start in this role. */
    String refusalToStartAs(Role role, int id) throws IOException, GeneralSecurityException {
        Role former = roles.getOrDefault(id, Role.FULL);
        startAs(role, id);
        String log = node(id).process().result(PATIENCE).exitedWith(1).err();
        Objects.requireNonNull(running.remove(id)).process().kill();
        roles.put(id, former);
        return log;
    }

    /** No witness may ever have called its leadership listener. */
    void kill(int... ids) {
        for (int id : ids) {
            if (node(id).isWitness()) {
                assertThat(report(id).leadershipCalls()).isZero();
            }
        }
        for (int id : ids) {
            Objects.requireNonNull(running.remove(id)).process().kill();
        }
    }

    void killAndWipe(int id) throws IOException {
        kill(id);
        Directories.delete(dataOf(id));
    }

    Path dataOf(int id) {
        return directory.resolve("data-" + id);
    }

    String address(int id) {
        return "https://127.0.0.1:" + ports.get(id - 1);
    }

    String clientAddress(int id) {
        return "http://127.0.0.1:" + ports.get(MAX_NODES + id - 1);
    }

    NodeProcess node(int id) {
        return Objects.requireNonNull(running.get(id));
    }

    Report report(int id) {
        return node(id).report();
    }

    // --- steps ---

    /** Waits until a full replica leads. */
    int leader() {
        return await("a full replica leads", () -> findLeader(node -> !node.isWitness()), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Integer> findLeader(Predicate<NodeProcess> eligible) {
        return running.keySet().stream()
                .filter(id -> eligible.test(node(id)) && report(id).leads())
                .findFirst();
    }

    /** The other of the two initial full replicas. */
    static int other(int id) {
        return 3 - id;
    }

    /** Sends a request to whichever node leads, and repeats it after a temporary refusal. */
    Reply askLeader(String request) {
        return await(
                        "a leader decides on " + request,
                        () -> findLeader(node -> true).map(id -> node(id).ask(request)),
                        reply -> reply.isPresent()
                                && !TEMPORARY.contains(reply.get().outcome()))
                .orElseThrow();
    }

    void change(String request) {
        assertThat(askLeader(request).value(Boolean.class)).isTrue();
    }

    /** Waits until exactly these nodes are the voters, and each is ready and has applied what is committed now. */
    void awaitVoters(Integer... ids) {
        long committed = report(leader()).commitIndex();
        for (int id : ids) {
            awaitReport(
                    id,
                    "is one of the ready voters " + List.of(ids),
                    report -> report.votes()
                            && report.ready()
                            && report.appliedIndex() >= committed
                            && Set.copyOf(report.voters()).equals(Set.of(ids)));
        }
    }

    /** Writes until the node has dropped this entry. A large state would put off a full replica's own snapshot. */
    void writeUntilDropped(int id, long index) {
        await(
                "node " + id + " drops entry " + index,
                () -> {
                    writes.write(100);
                    if (!node(id).isWitness()) {
                        node(id).ask("snapshot");
                    }
                    return node(id).number("first-index");
                },
                first -> first > index);
    }

    /** Commits writes that this node does not get. Both other nodes stop sending to it, so no election can change that. */
    void writePast(int behind) {
        running.keySet().forEach(id -> node(id).number("cut " + behind));
        writes.write(1_000);
    }

    void heal() {
        running.values().forEach(node -> node.number("cut 0"));
    }

    /** Kills the leader while only the witness shares its last entries, and checks the survivor. Returns the leader's id. */
    int failOverThrough(int witness) {
        int leader = leader();
        int survivor = running.keySet().stream()
                .filter(id -> id != leader && id != witness)
                .findFirst()
                .orElseThrow();
        writePast(survivor);
        Report before = report(witness);
        assertThat(report(survivor).lastIndex()).isLessThan(before.lastIndex() - 900);

        kill(leader);
        heal();

        assertThat(leader()).isEqualTo(survivor);
        assertThat(report(witness).termsLed()).isGreaterThan(before.termsLed());
        assertThat(report(witness).leadershipCalls()).isZero();
        awaitReport(survivor, "calls its leadership listener", report -> report.leadershipCalls() > 0);
        assertNothingLost(survivor);
        return leader;
    }

    /** Stops the load, checks that the group still commits, and compares these replicas with the acknowledged writes. */
    void assertNothingLost(int... ids) {
        writes.stopLoad();
        writes.write(100);
        for (int id : ids) {
            Reply journal = await("node " + id + " serves a read", () -> node(id).ask("fingerprints"), Reply::isOk);
            writes.assertHeldBy(id, journal.value(long[].class));
        }
    }

    // --- waiting ---

    Report awaitReport(int id, String what, Predicate<Report> condition) {
        return await("node " + id + " " + what, () -> report(id), condition);
    }

    <T> T await(String what, Callable<T> value, Predicate<T> condition) {
        try {
            return patiently(what).until(value, condition);
        } catch (ConditionTimeoutException e) {
            String reports = running.keySet().stream()
                    .map(id -> "\n" + id + ": " + report(id))
                    .collect(Collectors.joining());
            throw new AssertionError("timed out before " + what + ", in " + directory + reports, e);
        }
    }

    /** Fails as soon as one of the assertions does. */
    static void assertThroughout(Runnable assertions) {
        patiently("the watch ends").during(WATCH).until(() -> {
            assertions.run();
            return true;
        });
    }

    private static ConditionFactory patiently(String what) {
        return Awaitility.await(what)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread();
    }
}
