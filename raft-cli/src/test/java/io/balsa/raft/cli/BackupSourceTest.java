package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.routing.JdkExchange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which server {@code backup} chooses. The fake servers refuse the export with their own name. */
@Timeout(60)
class BackupSourceTest {

    private final List<String> servers = new ArrayList<>();
    private final List<String> exports = new CopyOnWriteArrayList<>();
    private HttpServer http;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.start();
    }

    @AfterEach
    void stop() {
        http.stop(0);
    }

    @Test
    @Tag("long")
    void aLocalBackupComesFromTheUsableServerThatAppliedTheMost() {
        serve("stopped", "'live':false,'appliedIndex':9");
        serve("diverged", "'live':true,'appliedIndex':9,'problems':[{'kind':'DIVERGED'}]");
        serve("contradicted", "'live':true,'appliedIndex':9,'problems':[{'kind':'CONTRADICTED'}]");
        serve("ready", "'live':true,'ready':true,'appliedIndex':5");
        serve("freshest", "'live':true,'appliedIndex':7");

        assertThat(backup("--local")).contains("chose freshest", "only one side");
        assertThat(backup("--json")).contains("chose ready");
    }

    @Test
    @Tag("long")
    void aBackupTriesEachOtherSoundReplicaOnce() {
        serve("diverged", "'live':true,'problems':[{'kind':'DIVERGED'}]");
        serve("witness", "'live':true,'ready':true,'witness':true");
        serve("behind", "'live':true");
        serve("first", "'live':true,'ready':true");
        serve("second", "'live':true,'ready':true");

        assertThat(backup("--json")).contains("chose first", "chose second", "chose behind");
        assertThat(exports).containsExactly("first", "second", "behind");
    }

    @Test
    @Tag("long")
    void aLocalBackupDoesNotSettleForAnOlderState() {
        serve("older", "'live':true,'appliedIndex':5");
        serve("freshest", "'live':true,'appliedIndex':7");

        assertThat(backup("--local")).contains("chose freshest").doesNotContain("chose older");
    }

    @Test
    @Tag("long")
    void aServerWithoutALeaderIsAskedAgainUntilTheTimeout() {
        serve("leaderless", "'live':true", 503);
        serve("broken", "'live':true");

        assertThat(backup("--timeout=5s")).contains("chose leaderless", "chose broken");
        assertThat(exports).containsOnlyOnce("broken").containsSubsequence("leaderless", "leaderless");
    }

    @Test
    @Tag("long")
    void aRefusedConnectionIsRetriedOnceAServerHasAnswered() {
        serve("leaderless", "'live':true", 503);
        long began = System.nanoTime();
        CompletableFuture<String> error = CompletableFuture.supplyAsync(() -> backup("--timeout=5s"));
        await().until(() -> !exports.isEmpty());

        http.stop(1);

        assertThat(error.join()).contains("cannot back up");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void aClusterThatNeverAnswersIsNotAwaited() {
        register("down");
        http.stop(0);

        assertThat(backup("--timeout=1h")).contains("cannot back up");
    }

    @Test
    void aReplicaThatMissedItsRemovalComesLast() {
        serve("removed", "'id':3,'live':true,'appliedIndex':7,'membershipIndex':2,'members':[{'id':1},{'id':3}]");
        serve("member", "'id':1,'live':true,'appliedIndex':4,'membershipIndex':9,'members':[{'id':1}]");

        assertThat(backup("--local")).contains("chose member");
    }

    @Test
    void serversOfDifferentClustersAreRefused() {
        serve("one", "'cluster':'shop','historyId':'01'");
        serve("two", "'cluster':'shop','historyId':'02'");

        assertThat(backup("--local")).contains("different clusters");
    }

    @Test
    @Tag("long")
    void aHungServerDoesNotUseUpTheTimeout() {
        http.createContext(register("hung"), exchange -> {});
        serve("ready", "'live':true,'ready':true");

        assertThat(backup("--timeout=1h")).contains("chose ready");
    }

    private void serve(String name, String fields) {
        serve(name, fields, 409);
    }

    private void serve(String name, String fields, int exportStatus) {
        byte[] health = ("{" + fields.replace('\'', '"') + "}").getBytes(UTF_8);
        http.createContext(register(name), request -> {
            JdkExchange exchange = new JdkExchange(request);
            if (exchange.path().endsWith("/export")) {
                exports.add(name);
            }
            Response response = exchange.path().equals("/health")
                    ? Response.of(200, "application/json", health)
                    : Response.error(exportStatus, "chose " + name);
            response.with("Connection", "close").sendTo(exchange);
        });
    }

    private String register(String name) {
        servers.add("http://127.0.0.1:" + http.getAddress().getPort() + "/" + name);
        return "/" + name;
    }

    private String backup(String option) {
        StringWriter err = new StringWriter();
        BalsaMain.commandLine()
                .setErr(new PrintWriter(err, true))
                .execute(
                        "backup",
                        directory.resolve("backup").toString(),
                        "--cluster",
                        String.join(",", servers),
                        option);
        return err.toString();
    }
}
