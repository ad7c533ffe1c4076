package deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An operator who copies commands and settings from the pages on deployments and recovery, and from {@code doctor}. Needs {@code balsa.jar}. */
@Tag("soak")
@DisplayName("DeploymentDrillTest: Three Spring processes under load")
@Timeout(1200)
class DeploymentDrillTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String REWORDED = "--orders.reply=accepted";
    private static final String BAD_MIGRATION = "--orders.migration=CREATE UNIQUE INDEX states ON orders (state)";
    private static final String MIGRATION = "--orders.migration=CREATE INDEX states ON orders (state)";
    private static final String STOPPED = "has stopped because";
    private static final String QUARANTINED = "quarantine";

    private final String page = Files.readString(Path.of("../../docs/operating/application.md"))
            + Files.readString(Path.of("../../docs/operating/recovery.md"));
    private final List<Integer> ports = Ports.free(6);
    private final List<String> endpoints =
            IDS.stream().map(id -> "http://" + address(3 + id)).toList();
    private final Map<Integer, ChildProcess> nodes = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private final RaftClient client =
            RaftClient.builder().cluster("orders").seeds(endpoints).build();
    private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
    private final Semaphore outstanding = new Semaphore(16);
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    DeploymentDrillTest() throws IOException {}

    @AfterEach
    void stopAll() {
        load.shutdownNow();
        client.close();
        nodes.values().forEach(ChildProcess::kill);
    }

    @Test
    @DisplayName("lose no write to changed results, a failing migration or a poison command")
    void surviveTheirDeployments() throws IOException {
        for (int id : IDS) {
            restart(id);
        }
        follow("doctor --wait").succeeded();
        var _ = load.scheduleWithFixedDelay(this::write, 0, 10, TimeUnit.MILLISECONDS);
        awaitWrites();

        changeResultsAndRollBack();
        assertThat(logLines(QUARANTINED)).isEmpty();
        forgetToDeclareResults();
        migrate();
        assertThatThrownBy(() -> client.typed(Orders.PROTOCOL).propose("odd").join())
                .hasMessageContaining("NumberFormatException");
        assertThat(logLines(STOPPED)).isEmpty();
        skipPoisonCommand();
        List<String> stops = logLines(STOPPED);
        dropSkipSetting();

        assertThat(logLines(STOPPED)).isNotEmpty().isEqualTo(stops);
        assertThat(follow("doctor --wait").succeeded().out()).startsWith("HEALTHY");
        follow("verify").succeeded();
        Set<String> written = Set.copyOf(acknowledged.keySet());
        assertThat(select("group_concat(number) FROM orders").split(",", -1))
                .containsAll(written)
                .doesNotHaveDuplicates()
                .doesNotContain("odd", "poison");
    }

    private void changeResultsAndRollBack() throws IOException {
        String declared = "--" + find("balsa.config.results-version=\\d+", page);
        deployOn(1, REWORDED, declared);
        awaitDoctor("VERSIONS_DIFFER:");
        deployOn(2, REWORDED, declared);
        deployOn(3, REWORDED, declared);
        awaitDoctor("HEALTHY: all");
        assertThat(acknowledged.values()).anyMatch(reply -> reply.startsWith("accepted"));

        deploy();
        awaitDoctor("HEALTHY: all");
    }

    private void forgetToDeclareResults() throws IOException {
        restart(1, REWORDED);
        assertThat(awaitDoctor("DIVERGED:")).contains("rebuildState", "resultsVersion");
        awaitWrites();

        String declared = "--balsa.config.results-version=2";
        deployOn(1, REWORDED, declared, "--" + find("balsa.node.rebuild-state=\\w+", page));
        follow("verify").succeeded();
        deployOn(2, REWORDED, declared);
        deployOn(3, REWORDED, declared);
    }

    private void migrate() throws IOException {
        deploy(BAD_MIGRATION);
        assertThat(follow("upgrade").exitedWith(1).err()).contains("UNIQUE constraint failed");
        awaitWrites();

        deploy(MIGRATION);
        follow("upgrade").succeeded();
        assertThat(select("type FROM sqlite_schema WHERE name = 'states'")).isEqualTo("index");
    }

    private void skipPoisonCommand() throws IOException {
        var poison = client.typed(Orders.PROTOCOL).propose("poison");
        String advice = awaitDoctor("BALSA_SKIP_COMMAND=");
        assertThat(advice).startsWith("APPLY_FAILED").contains("LinkageError");

        // As a liveness probe would.
        for (int id : IDS) {
            restart(id, MIGRATION);
        }
        String doubt = awaitDoctor("--never-applied");
        assertThat(doubt).contains("previous build").doesNotContain("BALSA_SKIP_COMMAND=");
        String setting = find("(?<=BALSA_SKIP_COMMAND=)\\S+", advice);
        assertThat(balsa("doctor --cluster $CLUSTER " + find("--never-applied \\S+", doubt))
                        .out())
                .contains("BALSA_SKIP_COMMAND=" + setting);

        environment.put("BALSA_SKIP_COMMAND", setting);
        for (int id : IDS) { // all run one build, so their order does not matter
            restart(id, MIGRATION);
        }
        follow("doctor --wait").succeeded();
        awaitWrites();
        await().atMost(PATIENCE).until(poison::isCompletedExceptionally);
    }

    private void dropSkipSetting() throws IOException {
        awaitDoctor("can go: every member has the verdict");
        environment.clear();
        deploy(MIGRATION);
    }

    private void deploy(String... build) throws IOException {
        for (int id : IDS) {
            deployOn(id, build);
        }
    }

    private void deployOn(int id, String... build) throws IOException {
        balsa(commandOnPage("doctor --may-stop").replaceFirst("\\d+", "" + id)).succeeded();
        restart(id, build);
        follow("doctor --wait").succeeded();
        awaitWrites();
    }

    private void restart(int id, String... build) throws IOException {
        if (nodes.containsKey(id)) {
            nodes.get(id).terminate();
            nodes.get(id).exitCode();
        }
        Launcher launcher = Launcher.java()
                .environment(environment)
                .mainClass(Orders.class, build)
                .with("--balsa.cluster=orders", "--balsa.node.id=" + id, "--balsa.endpoint.admin=true")
                .with("--balsa.endpoint.listen=" + address(3 + id))
                .with("--balsa.node.data=" + directory.resolve("data" + id))
                .with("--orders.file=" + directory.resolve(id + ".db"))
                .with("--logging.config=classpath:deployment/logback.xml")
                .with("--balsa.snapshots.every-entries=500", "--balsa.snapshots.trailing-entries=100")
                .with("--balsa.snapshots.min-log-percent=0");
        IDS.forEach(member -> launcher.with("--balsa.node.members." + member + "=" + address(member)));
        nodes.put(id, launcher.start(directory, "node" + id));
    }

    private void write() {
        if (outstanding.tryAcquire()) {
            String number = Long.toString(numbers.incrementAndGet());
            var _ = client.typed(Orders.PROTOCOL)
                    .propose(number)
                    .thenAccept(reply -> acknowledged.put(number, reply))
                    .whenComplete((done, failure) -> outstanding.release());
        }
    }

    private void awaitWrites() {
        int goal = acknowledged.size() + 50;
        await().atMost(PATIENCE).until(() -> acknowledged.size() >= goal);
    }

    private String select(String sql) {
        return client.typed(Orders.PROTOCOL).read("SELECT " + sql).join();
    }

    private String awaitDoctor(String text) {
        return await().atMost(PATIENCE).until(() -> follow("doctor --cluster").out(), out -> out.contains(text));
    }

    private Result follow(String start) throws IOException {
        return balsa(commandOnPage(start));
    }

    private String commandOnPage(String start) {
        return find("(?m)(?<=^balsa )" + start + ".*", page);
    }

    private Result balsa(String command) throws IOException {
        return Launcher.java("-jar", "../../raft-cli/target/balsa.jar")
                .with(command.replace("$CLUSTER", String.join(",", endpoints)).split(" ", -1))
                .run(directory);
    }

    private static String find(String pattern, String text) {
        Matcher match = Pattern.compile(pattern).matcher(text);
        assertThat(match.find()).as("%s in %s", pattern, text).isTrue();
        return match.group();
    }

    private List<String> logLines(String text) throws IOException {
        StringBuilder all = new StringBuilder();
        for (int id : IDS) {
            all.append(Files.readString(directory.resolve("node" + id + ".out")));
        }
        return all.toString().lines().filter(line -> line.contains(text)).toList();
    }

    private String address(int slot) {
        return "127.0.0.1:" + ports.get(slot - 1);
    }
}
