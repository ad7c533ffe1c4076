package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.kvstore.demo.FreePorts;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Operates {@code raft-examples/spring-ledger}, which {@code scripts/soak ledger} builds from the installed artifacts. */
@Tag("soak")
@DisplayName("SpringLedgerIT: A standalone Spring Boot service")
@Timeout(600)
class SpringLedgerIT {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Path BALSA_JAR = Path.of("../../raft-cli/target/balsa.jar");
    private static final int NODES = 5;

    private final String ledgerJar =
            Objects.requireNonNull(System.getProperty("ledger.jar"), "no ledger.jar: run scripts/soak ledger");
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Integer, ChildProcess> nodes = new HashMap<>();
    private final List<Integer> ports = FreePorts.take(3 * NODES);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    SpringLedgerIT() throws IOException {}

    @AfterEach
    void killAll() {
        nodes.values().forEach(ChildProcess::kill);
    }

    @Test
    @DisplayName("is diagnosed, repaired, backed up and restored by balsa.jar, and shows its live page")
    void isOperated() throws Exception {
        startCluster();
        replaceNode();
        checkLivePage();
        backUpAndRestore();
    }

    private void startCluster() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, List.of(1, 2, 3));
        }
        List.of(1, 2, 3).forEach(this::awaitUp);
        awaitHealthy(1);
        assertThat(actuator(2, "prometheus").body()).contains("raft_has_leader 1.0");
        assertThat(deposit(1, "alice", 100)).contains("balance: 100");
        deposit(2, "fees", 7);
    }

    private void replaceNode() throws Exception {
        nodes.get(3).kill();
        start(4, List.of(1, 2));
        awaitHealth(4, 503, "NO_MEMBER");
        Result diagnosis = Launcher.java("-jar", BALSA_JAR.toString(), "doctor", "--cluster", endpoint(1))
                .run(directory);
        assertThat(diagnosis.exitCode()).as("%s", diagnosis).isNotZero();
        assertThat(diagnosis.out()).contains("[3] of the voters [1, 2, 3] do not answer");

        balsa(1, "replace", "3", "4", peer(4));

        awaitUp(4);
        awaitHealthy(4);
        assertThat(deposit(4, "alice", 20)).contains("balance: 120");
        await("the leader's job")
                .atMost(PATIENCE)
                .until(() -> deposit(4, "bank", 0).contains("balance: 7"));
    }

    private void checkLivePage() throws IOException {
        try (PageDriver page = new PageDriver(URI.create(endpoint(1) + "/ui/"))) {
            page.awaitCount(".server-row[data-role=leader]", 1);
            page.awaitCount(".server-row[data-role=follower]", 2);
            for (int id : List.of(1, 2, 4)) {
                page.one(".server-row[data-server='" + id + "'] .cell.applied");
            }
            page.picture(new PageDriver.Look("ledger", 1280, "light"));
        }
    }

    private void backUpAndRestore() throws Exception {
        String backup = directory.resolve("backup").toString();
        balsa(1, "backup", backup);
        assertThat(deposit(2, "alice", 1000)).contains("balance: 1120");
        killAll();

        java("-jar", BALSA_JAR.toString(), "restore", backup, "--data", data(5), "--id", "5", "--address", peer(5));
        start(5, List.of(5));

        awaitUp(5);
        assertThat(deposit(5, "alice", 3)).contains("balance: 123");
    }

    private void start(int id, List<Integer> members) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-jar",
                ledgerJar,
                "--balsa.node.id=" + id,
                "--balsa.node.data=" + data(id),
                "--balsa.endpoint.listen=" + URI.create(endpoint(id)).getAuthority(),
                "--server.address=127.0.0.1",
                "--server.port=" + web(id).getPort(),
                "--management.endpoint.health.show-details=always"));
        members.forEach(member -> arguments.add("--balsa.node.members." + member + "=" + peer(member)));
        if (!members.contains(id)) {
            arguments.addAll(List.of("--balsa.node.join=true", "--balsa.peers.listen=" + peer(id)));
        }
        nodes.put(id, Launcher.java().with(arguments).start(directory, "node" + id));
    }

    private void awaitUp(int id) {
        awaitHealth(id, 200, "\"raft\"");
    }

    private void awaitHealth(int id, int status, String text) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(
                        "node " + id + " exited; see " + directory,
                        () -> !nodes.get(id).isAlive())
                .untilAsserted(() -> assertThat(actuator(id, "health"))
                        .returns(status, HttpResponse::statusCode)
                        .extracting(HttpResponse::body)
                        .asString()
                        .contains(text));
    }

    private void awaitHealthy(int seed) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(balsa(seed, "doctor")).contains("all 3 servers are healthy"));
    }

    private HttpResponse<String> actuator(int id, String name) throws Exception {
        return http.send(
                HttpRequest.newBuilder(web(id).resolve("/actuator/" + name)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private List<String> deposit(int seed, String account, long cents) throws Exception {
        String launcher = "org.springframework.boot.loader.launch.PropertiesLauncher";
        return java("-cp", ledgerJar, "-Dloader.main=ledger.Teller", launcher, endpoint(seed), account, "" + cents)
                .lines()
                .toList();
    }

    private String balsa(int seed, String... command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-jar", BALSA_JAR.toString(), "--cluster", endpoint(seed)));
        arguments.addAll(2, List.of(command));
        return java(arguments.toArray(String[]::new));
    }

    /** Returns the output of a program that must succeed. */
    private String java(String... arguments) throws Exception {
        return Launcher.java(arguments).run(directory).succeeded().both();
    }

    private String data(int id) {
        return directory.resolve("data" + id).toString();
    }

    private String peer(int id) {
        return url(id - 1);
    }

    private String endpoint(int id) {
        return url(NODES + id - 1);
    }

    private URI web(int id) {
        return URI.create(url(2 * NODES + id - 1));
    }

    private String url(int slot) {
        return "http://127.0.0.1:" + ports.get(slot);
    }
}
