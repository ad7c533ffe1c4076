package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows docs/operating on real processes while a client writes to every group. Each command that changes the
 * cluster is killed once it has had an effect, and is then repeated. A failed run keeps the output of every process.
 */
@Tag("soak")
@Timeout(1200)
@DisplayName("OperatorDrillIT: An operator who follows the manual")
class OperatorDrillIT {

    private static final int GROUPS = 100;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration LONGEST_REFUSAL =
            DrillHost.CONFIG.electionTimeout().multipliedBy(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<Integer, ChildProcess> hosts = new TreeMap<>();
    private final Map<Integer, Path> data = new TreeMap<>();
    private final Map<String, Duration> waits = new TreeMap<>();
    private List<String> ports;
    private AdminClient admin;
    private DrillLoad load;
    private int level = 1;

    @AfterEach
    void stop() {
        hosts.values().forEach(ChildProcess::close);
        if (load != null) {
            load.close();
        }
    }

    @Test
    void losesNoAcknowledgedWrite() throws Exception {
        ports = Examples.freePorts(10);
        admin = AdminClient.builder().servers(List.of(URI.create(url(1)))).build();
        create();
        grow();
        shrink();
        restartOneByOne();
        wipeAHost();
        int[] acknowledged = IntStream.range(0, GROUPS).map(load::acknowledged).toArray();
        backUp();
        List<String> failures = load.failures();

        hosts.values().forEach(ChildProcess::kill);
        hosts.clear();
        load.close();
        restore();

        assertWritten(acknowledged);
        assertThat(failures).isEmpty();
        assertThat(waits).allSatisfy((step, wait) -> assertThat(wait).as(step).isLessThanOrEqualTo(LONGEST_REFUSAL));
    }

    private void create() throws Exception {
        startEmpty(1, 2, 3);
        killAndRepeat("group create 0-99 --if-not-exists --hosts " + members(1, 2, 3), () -> total(3, "groups") >= 20);
        balsa("doctor --wait 1m");
        load = new DrillLoad(client(), GROUPS);
        await().atMost(PATIENCE)
                .until(() -> IntStream.range(0, GROUPS).allMatch(group -> load.acknowledged(group) > 4));
        load.takeLongestWait();
    }

    private void grow() throws Exception {
        startEmpty(4, 5);
        killAndRepeat("host spread --add " + members(4, 5), () -> total(4, "groups") >= 20);

        assertThat(hosts.keySet()).allMatch(id -> total(id, "groups") == 60);
        endStep("1 grow to five hosts");
    }

    private void shrink() throws Exception {
        killAndRepeat("host spread --empty 1", () -> total(1, "groups") <= 40);

        assertThat(total(1, "groups")).isZero();
        terminate(1);
        assertThat(hosts.keySet()).allMatch(id -> total(id, "groups") == 75);
        endStep("2 shrink to four hosts");
    }

    private void restartOneByOne() throws Exception {
        level = 2;
        for (int id : List.copyOf(hosts.keySet())) {
            killAndRepeat(
                    "host drain " + id,
                    () -> status(id).path("totals").path("draining").asBoolean());
            balsa("doctor --may-stop " + id + " --wait 1m");
            terminate(id);
            start(id);
            balsa("doctor --wait 1m");
        }
        killAndRepeat("host balance", () -> total(5, "leaders") > 0);
        killAndRepeat(
                "upgrade --all-groups --application 2",
                () -> admin.host(URI.create(url(2)))
                        .groups(HostClient.Filter.ALL, 0, 1000)
                        .toString()
                        .contains("\"application\":2"));
        endStep("3 rolling upgrade");
    }

    /** The crash is unplanned, so only the recovery counts towards the longest wait. */
    private void wipeAHost() throws Exception {
        hosts.remove(3).kill();
        startEmpty(3);
        awaitWritesToAll();
        load.takeLongestWait();

        killAndRepeat("host rejoin 3", () -> total(3, "groups") >= 20);

        balsa("doctor --wait 1m");
        assertThat(total(3, "groups")).isEqualTo(75);
        endStep("4 rejoin a wiped host");
    }

    private void backUp() throws Exception {
        Path backup = directory.resolve("backup");
        killAndRepeat("backup --all-groups " + backup, () -> files(backup.toFile(), name -> true) >= 20);
        endStep("5 backup");
    }

    private void restore() throws Exception {
        data.put(1, dataDirectory("restored"));
        killAndRepeat(
                "restore --all-groups " + directory.resolve("backup") + " --id 1 --address " + peer(1) + " --data "
                        + data.get(1),
                () -> files(data.get(1).toFile(), name -> name.startsWith("group-")) >= 20);
        start(1);
        startEmpty(2, 3);
        killAndRepeat("host spread --replicas 3 --add " + members(2, 3), () -> total(2, "groups") >= 20);
        balsa("doctor --may-stop 1 --wait 1m");
        terminate(1);
    }

    private void assertWritten(int[] acknowledged) {
        try (RaftClient client = client()) {
            for (int group = 0; group < GROUPS; group++) {
                int id = group;
                List<CompletableFuture<byte[]>> reads = IntStream.range(0, acknowledged[group])
                        .mapToObj(key -> client.group(id)
                                .read(
                                        ReadPolicy.LINEARIZABLE,
                                        Integer.toString(key).getBytes(UTF_8)))
                        .toList();
                assertThat(reads)
                        .as("group %d", group)
                        .isNotEmpty()
                        .map(read -> new String(read.join(), UTF_8))
                        .containsOnly(Integer.toString(group));
            }
        }
        System.out.println("read back " + Arrays.stream(acknowledged).sum() + " acknowledged writes");
    }

    private void awaitWritesToAll() {
        int[] before = IntStream.range(0, GROUPS).map(load::acknowledged).toArray();
        await().atMost(PATIENCE)
                .until(() ->
                        IntStream.range(0, GROUPS).allMatch(group -> load.acknowledged(group) > before[group] + 1));
    }

    private void endStep(String name) {
        awaitWritesToAll();
        waits.put(name, load.takeLongestWait());
        System.out.println(
                name + ": the longest wait for a write was " + waits.get(name).toMillis() + " ms");
    }

    private void killAndRepeat(String command, BooleanSupplier begun) throws IOException {
        try (ChildProcess tool = launch(command)) {
            await(command)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .atMost(PATIENCE)
                    .until(() -> begun.getAsBoolean() || !tool.isAlive());
            assertThat(begun.getAsBoolean())
                    .as("%s printed %s%s", command, tool.output(), tool.log())
                    .isTrue();
            tool.kill();
            System.out.println((tool.exitCode() == 0 ? "ended before the kill: " : "killed: ") + command);
        }
        balsa(command);
    }

    private void balsa(String command) throws IOException {
        try (ChildProcess tool = launch(command)) {
            int exitCode = tool.exitCode();
            assertThat(exitCode)
                    .as("%s printed %s%s", command, tool.output(), tool.log())
                    .isZero();
        }
    }

    private ChildProcess launch(String command) throws IOException {
        String cluster = hosts.keySet().stream().map(this::url).collect(Collectors.joining(","));
        String line = hosts.isEmpty() ? command : command + " --cluster " + cluster;
        return Examples.start(directory, BalsaMain.class.getName(), line.split(" ", -1));
    }

    private void startEmpty(int... ids) throws IOException {
        for (int id : ids) {
            data.put(id, dataDirectory("host-" + id + "-" + System.nanoTime()));
            start(id);
        }
    }

    /** As under systemd, the directory exists, and only root may write beside it. */
    private Path dataDirectory(String name) throws IOException {
        Path parent = directory.resolve(name);
        Path created = Files.createDirectories(parent.resolve("data"));
        var _ = parent.toFile().setReadOnly();
        return created;
    }

    private void start(int id) throws IOException {
        hosts.put(
                id,
                Examples.start(
                        directory,
                        DrillHost.class.getName(),
                        Integer.toString(id),
                        data.get(id).toString(),
                        URI.create(peer(id)).getAuthority(),
                        URI.create(url(id)).getAuthority(),
                        Integer.toString(level)));
        await().atMost(PATIENCE)
                .ignoreException(HttpCallException.class)
                .until(() -> status(id).path("live").asBoolean());
    }

    private void terminate(int id) {
        try (ChildProcess host = hosts.remove(id)) {
            host.terminate();
            host.exitCode();
        }
    }

    private JsonNode status(int id) {
        return admin.host(URI.create(url(id))).status();
    }

    private int total(int id, String name) {
        return status(id).path("totals").path(name).asInt();
    }

    private static long files(File folder, Predicate<String> wanted) {
        String[] names = folder.list();
        return names == null ? 0 : Arrays.stream(names).filter(wanted).count();
    }

    private RaftClient client() {
        return RaftClient.builder()
                .cluster(ShardServer.CLUSTER)
                .seeds(hosts.keySet().stream().map(this::url).toList())
                .attemptTimeout(Duration.ofSeconds(3).multipliedBy(DrillHost.SLOWDOWN))
                .build();
    }

    private String peer(int id) {
        return "http://127.0.0.1:" + ports.get(id - 1);
    }

    private String url(int id) {
        return "http://127.0.0.1:" + ports.get(id + 4);
    }

    private String members(int... ids) {
        return Arrays.stream(ids).mapToObj(id -> id + "=" + peer(id)).collect(Collectors.joining(","));
    }
}
