package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.live.Watcher;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.text.Numbers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Runs kvstore processes whose command lines differ only in id, addresses and directory.
 *
 * <p>{@code -Dselfmanaged.seed=N} fixes the start order and the victims, but not timing or who wins an election. With an
 * odd seed servers forward writes, and the lost voter returns after its removal; with an even seed they redirect clients,
 * and it returns at once. A failed run keeps its logs and data.
 */
@DisplayName("KvSelfManagedIT: A self-managed cluster of real processes")
@Timeout(600)
class KvSelfManagedIT {

    private static final long SEED = Numbers.parseLong(System.getProperty("selfmanaged.seed", "2"));
    private static final boolean ODD = SEED % 2 != 0;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(800);
    private static final List<Long> INITIAL = List.of(1L, 2L, 3L);
    private static final LocalCluster.Options PLAIN = plain(ELECTION_TIMEOUT);
    private static final String[] SELF_MANAGED = {"--self-managed", "--replace-after", "6s", "--remove-after", "15s"};
    private static final int PUTS_PER_STEP = 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Random random = new Random(new SplittableRandom(SEED).nextLong());
    private LocalCluster processes;
    private OperatedCluster cluster;

    @Test
    @Tag("soak")
    @DisplayName("survives a wiped disk, the loss of two voters and the return of one, with no admin command")
    void repairsItself() throws IOException {
        LocalCluster.Options options = PLAIN.withSlots(5).withExtras(SELF_MANAGED);
        run(ODD ? options.withExtras("--forward") : options, () -> {
            try (RecordedLoad load = new RecordedLoad("key-", cluster.clients(), random)) {
                startOneByOne(shuffled(List.of(1L, 2L, 3L, 4L, 5L)));
                awaitProgress(load);
                wipe(shuffled(voters()).get(0));
                awaitProgress(load);
                long first = lose(shuffled(voters()).get(0));
                awaitProgress(load);
                long second = lose(cluster.leader());
                awaitProgress(load);
                if (ODD) {
                    awaitMembership("the removal of both", view -> ids(view).equals(cluster.running()));
                }
                cluster.start(List.of(ODD ? first : second));
                awaitSettled();
                awaitProgress(load);

                Map<String, String> written = load.verify(OperatedCluster.PATIENCE);
                new Operator(processes).assertNothingMissing(cluster.running(), written);
                assertThat(cluster.running()).hasSize(4);
                assertThat(voters()).hasSize(3).isSubsetOf(cluster.running());
                awaitHealthy(cluster.running().get(0));
                System.out.println(
                        "seed " + SEED + ": lost " + first + " and " + second + ", voters " + voters() + "; " + load);
            }
        });
    }

    @Test
    @Tag("soak")
    @DisplayName("forms no second cluster from two wiped disks, and grows again after the recovery in the manual")
    void recoversFromAWipedMajority() throws IOException {
        run(PLAIN.withExtras(SELF_MANAGED), () -> {
            cluster.start(INITIAL);
            awaitSettled();
            Map<String, String> written = write("before-");
            List<Long> order = shuffled(INITIAL);
            long survivor = order.get(0);
            List<Long> wiped = order.subList(1, 3);
            INITIAL.forEach(cluster::kill);
            deleteData(wiped);

            cluster.start(wiped);
            wiped.forEach(id -> awaitProblem(id, "AWAITS_MEMBERS"));
            assertNoCluster();
            assertDoctorFails("AWAITS_MEMBERS", "start [" + survivor + "]");
            cluster.start(List.of(survivor));
            wiped.forEach(id -> awaitProblem(id, "CANNOT_VOTE"));
            assertNoCluster();
            assertDoctorFails("NO_QUORUM", "'Quorum loss'");

            INITIAL.forEach(cluster::kill);
            String data = processes.dataOf(survivor).toString();
            String address = processes.raftAddress(survivor).toString();
            succeed("force-membership", "--data", data, "--id", "" + survivor, "--address", address, "--yes");
            deleteData(wiped);
            cluster.start(shuffled(INITIAL));
            awaitSettled();
            awaitHealthy(survivor);

            cluster.kill(survivor);
            new Operator(processes).assertNothingMissing(wiped, written);
            assertThat(write("after-")).isNotEmpty();
        });
    }

    @Test
    @Tag("soak")
    @DisplayName("with the explicit bootstrap forms no cluster from wiped initial members, and recovers from a spare")
    void recoversFromSpares() throws IOException {
        run(PLAIN.withSlots(5).withExtras("--self-managed", "--explicit-bootstrap"), () -> {
            List<Long> all = List.of(1L, 2L, 3L, 4L, 5L);
            cluster.start(all);
            awaitDoctor("AWAITS_BOOTSTRAP", "run 'bootstrap'");
            succeed("bootstrap", "--cluster", addresses(all));
            awaitSettled();
            assertThat(voters()).isEqualTo(INITIAL);
            Map<String, String> written = write("before-");
            assertThat(written).isNotEmpty();
            all.forEach(cluster::kill);
            deleteData(INITIAL);

            cluster.start(INITIAL);
            INITIAL.forEach(id -> awaitProblem(id, "AWAITS_BOOTSTRAP"));
            assertNoCluster();
            assertNoBootstrap(all);
            cluster.start(List.of(4L, 5L));
            String advice = awaitDoctor("NO_QUORUM", "only nodes [4, 5]");
            assertNoBootstrap(all);

            long survivor = followRecovery(advice);
            awaitSettled();
            awaitHealthy(survivor);
            new Operator(processes).assertNothingMissing(all, written);
            assertThat(write("after-")).isNotEmpty();
            System.out.println("recovered " + written.size() + " keys by this advice: " + advice);
        });
    }

    /**
     * Takes the servers and the command from the doctor's advice, and returns the server whose membership was forced.
     */
    private long followRecovery(String advice) throws IOException {
        Matcher steps = Pattern.compile(
                        "\\(1\\) stop nodes \\[4, 5].*\\(2\\) run '(force-membership .* --id (\\d) .*?)';"
                                + " \\(3\\) start node \\2 as before; \\(4\\) empty the directories of \\[(\\d)] and start them")
                .matcher(advice);
        assertThat(steps.find()).as(advice).isTrue();
        long survivor = Long.parseLong(steps.group(2));
        List<Long> other = List.of(Long.parseLong(steps.group(3)));

        List.of(4L, 5L).forEach(cluster::kill);
        succeed(Stream.of(steps.group(1).split(" "))
                .map(word -> word.equals("DIR") ? processes.dataOf(survivor).toString() : word)
                .toArray(String[]::new));
        cluster.start(List.of(survivor));
        deleteData(other);
        cluster.start(other);
        return survivor;
    }

    /** Checks that the doctor does not advise a bootstrap, and that the bootstrap command refuses. */
    private void assertNoBootstrap(List<Long> ids) {
        assertThat(balsa("doctor", "--cluster", addresses(ids)).out()).doesNotContain("'bootstrap", "balsa bootstrap");
        Result bootstrap = balsa("bootstrap", "--cluster", addresses(ids));
        assertThat(bootstrap.exitCode()).as(bootstrap.toString()).isEqualTo(1);
        assertThat(processes.leader()).isZero();
    }

    /** Returns the diagnosis. */
    private String awaitDoctor(String finding, String phrase) {
        AtomicReference<String> line = new AtomicReference<>("");
        cluster.await("the finding " + finding, () -> {
            line.set(balsa("doctor", "--cluster", addresses(cluster.running()))
                    .out()
                    .lines()
                    .findFirst()
                    .orElse("no output"));
            return line.get().startsWith(finding) && line.get().contains(phrase) ? "" : line.get();
        });
        return line.get();
    }

    private String addresses(List<Long> ids) {
        return ids.stream().map(id -> processes.client(id).toString()).collect(Collectors.joining(","));
    }

    @Test
    @Tag("soak")
    @DisplayName("results from restarting an ordinary cluster's servers with --self-managed")
    void isAdoptedByARollingRestart() throws IOException {
        run(PLAIN.withSlots(4), () -> {
            cluster.start(INITIAL);
            Map<String, String> written = write("before-");
            LocalCluster ordinary = processes;
            try (LocalCluster adopted = ordinary.with(List.of(SELF_MANAGED))) {
                processes = adopted;
                cluster = new OperatedCluster(adopted);
                for (long id : shuffled(INITIAL)) {
                    ordinary.kill(id);
                    cluster.start(List.of(id));
                    awaitHealthy(id);
                }

                cluster.start(List.of(4L));
                awaitSettled();
                lose(shuffled(INITIAL).get(0));

                assertThat(voters()).contains(4L);
                new Operator(adopted).assertNothingMissing(cluster.running(), written);
            }
        });
    }

    @Test
    @Tag("long")
    @DisplayName("lets a server that is not an initial member serve, take the place of a removed voter and lead")
    void servesFromAnAdditionalServer() throws IOException {
        run(plain(Timeouts.ABOVE_PAUSES).withSlots(4).withExtras("--self-managed"), () -> {
            cluster.start(List.of(1L, 2L, 3L, 4L));
            awaitSettled();

            new Operator(processes).remove(1);
            cluster.kill(1);
            awaitSettled();
            cluster.transfer(4);

            URI atLeader = processes.client(4).resolve("/kv/a");
            cluster.await("a redirect to node 4", () -> {
                Reply reply = send("DELETE", processes.client(2).resolve("/kv/a"));
                return reply.equals(new Reply(307, atLeader.toString())) ? "" : reply.toString();
            });
            assertThat(send("DELETE", atLeader).status()).isEqualTo(200);
            awaitHealthy(2); // the doctor must discover the client address of node 4
            try (Watcher page = new Watcher(processes.client(4).resolve("/ui/stream"))) {
                JsonNode peer = page.next(json -> json.path("id").asLong(0) == 2
                        && json.path("source").asString("").equals("asked"));
                assertThat(peer.path("leader").asLong()).isEqualTo(4);
            }
        });
    }

    private static LocalCluster.Options plain(Duration electionTimeout) {
        return LocalCluster.Options.of(INITIAL.size(), electionTimeout)
                .withExtras("--snapshot-every", "100", "--snapshot-trailing", "20", "--ui");
    }

    private void run(LocalCluster.Options options, Executable scenario) throws IOException {
        try (LocalCluster created = new LocalCluster(directory, Jar.path().toString(), options)) {
            processes = created;
            cluster = new OperatedCluster(created);
            try {
                scenario.execute();
            } catch (Throwable e) {
                throw new AssertionError(
                        "-Dselfmanaged.seed=%d: %s%nlogs and data: %s%n%s"
                                .formatted(SEED, e.getMessage(), directory, cluster.diagnosis()),
                        e);
            }
        }
    }

    /** Until the last initial member runs, no server may lead or be ready. */
    private void startOneByOne(List<Long> order) throws IOException {
        for (long id : order) {
            cluster.start(List.of(id));
            if (!cluster.running().containsAll(INITIAL)) {
                awaitProblem(id, INITIAL.contains(id) ? "AWAITS_MEMBERS" : "NO_MEMBER");
                assertThat(processes.leader()).isZero();
                assertThat(isReady(id)).isFalse();
            }
        }
        awaitSettled();
    }

    private void wipe(long id) throws IOException {
        long before = cluster.view(cluster.leader()).path("index").asLong();
        cluster.kill(id);
        cluster.deleteData(id);
        cluster.start(List.of(id));
        awaitMembership(
                "the leader to notice the wipe", view -> view.path("index").asLong() > before);
        awaitSettled();
    }

    /** Kills a voter and waits for its replacement. The group must have three voters throughout. */
    private long lose(long id) {
        cluster.kill(id);
        awaitMembership("the replacement of " + id, view -> {
            assertThat(voters(view)).hasSizeGreaterThanOrEqualTo(3);
            return hasThreeRunningVoters(view);
        });
        return id;
    }

    private void deleteData(List<Long> ids) throws IOException {
        for (long id : ids) {
            cluster.deleteData(id);
        }
    }

    /** Waits until exactly the running servers are members, three of them vote, and all are ready. */
    private void awaitSettled() {
        awaitMembership(
                "three voters", view -> hasThreeRunningVoters(view) && ids(view).equals(cluster.running()));
        cluster.running().forEach(id -> cluster.await("node " + id, () -> isReady(id) ? "" : "it is not ready"));
    }

    /** Waits until the view of every running server satisfies the condition. */
    private void awaitMembership(String goal, Predicate<JsonNode> condition) {
        cluster.note("await " + goal);
        cluster.await(
                goal,
                () -> cluster.running().stream()
                        .map(cluster::view)
                        .filter(condition.negate())
                        .map(JsonNode::toString)
                        .collect(Collectors.joining("\n")));
    }

    private boolean hasThreeRunningVoters(JsonNode view) {
        List<Long> voters = voters(view);
        return !view.path("joint").asBoolean()
                && voters.size() == 3
                && cluster.running().containsAll(voters);
    }

    private List<Long> voters() {
        return voters(cluster.view(cluster.leader()));
    }

    private static List<Long> voters(JsonNode view) {
        return ids(view, member -> member.path("voter").asBoolean());
    }

    private static List<Long> ids(JsonNode view) {
        return ids(view, member -> true);
    }

    private static List<Long> ids(JsonNode view, Predicate<JsonNode> filter) {
        return OperatedCluster.listed(view)
                .filter(filter)
                .map(member -> member.path("id").asLong())
                .sorted()
                .toList();
    }

    private void awaitProblem(long id, String kind) {
        cluster.await(kind + " on node " + id, () -> {
            JsonNode health = cluster.health(id);
            return health.path("problems").toString().contains(kind) ? "" : health.toString();
        });
    }

    /** Watches for ten election timeouts; a server without the option would bootstrap after two. */
    private void assertNoCluster() {
        boolean formed = LocalCluster.await(
                ELECTION_TIMEOUT.multipliedBy(10),
                () -> processes.leader() != 0 || cluster.running().stream().anyMatch(this::isReady));
        assertThat(formed).as("a server leads or is ready").isFalse();
    }

    private void assertDoctorFails(String finding, String remedy) {
        String all = cluster.clients().stream().map(URI::toString).collect(Collectors.joining(","));
        Result doctor = balsa("doctor", "--cluster", all);
        assertThat(doctor.exitCode()).as(doctor.toString()).isNotZero();
        assertThat(doctor.out().lines().findFirst().orElseThrow())
                .startsWith(finding)
                .contains(remedy);
    }

    /** Waits until {@code doctor}, given only this server's address, finds the whole cluster healthy. */
    private void awaitHealthy(long id) {
        succeed("doctor", "--wait", "60s", "--cluster", processes.client(id).toString());
    }

    /** Writes some keys, and returns them once every running server has applied them. */
    private Map<String, String> write(String prefix) {
        try (RecordedLoad load = new RecordedLoad(prefix, cluster.clients(), random)) {
            awaitProgress(load);
            return load.verify(OperatedCluster.PATIENCE);
        }
    }

    private void awaitProgress(RecordedLoad load) {
        load.target(cluster.running().stream().map(processes::client).toList());
        long goal = load.acknowledged() + PUTS_PER_STEP;
        cluster.await("writes to commit", () -> load.acknowledged() >= goal ? "" : load.toString());
    }

    private boolean isReady(long id) {
        return send("GET", processes.client(id).resolve("/health/ready")).status() == 200;
    }

    private record Reply(int status, String location) {}

    private static Reply send(String method, URI target) {
        try {
            HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
            try {
                connection.setInstanceFollowRedirects(false);
                connection.setReadTimeout((int) OperatedCluster.PATIENCE.toMillis());
                connection.setRequestMethod(method);
                return new Reply(connection.getResponseCode(), connection.getHeaderField("Location"));
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void succeed(String... arguments) {
        Result run = balsa(arguments);
        assertThat(run.exitCode()).as(run.toString()).isZero();
    }

    private static Result balsa(String... arguments) {
        return InProcess.run(BalsaMain.commandLine(), List.of(arguments));
    }

    private List<Long> shuffled(List<Long> ids) {
        List<Long> shuffled = new ArrayList<>(ids);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
