package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("BalsaMainTest: balsa.jar against a service other than kvstore")
@Timeout(180)
@Tag("long")
class BalsaMainTest {

    @TempDir
    private Path directory;

    @AutoClose
    private CounterCluster cluster;

    @BeforeEach
    void create() {
        cluster = new CounterCluster("counter", directory);
    }

    @Test
    @DisplayName("names its release, also after a command")
    void namesItsRelease() {
        for (List<String> line : List.of(List.of("--version"), List.of("status", "-V"), List.of("key", "list", "-V"))) {
            assertThat(InProcess.run(BalsaMain.commandLine(), line).succeeded().out())
                    .matches("balsa 0\\.([1-9]\\d*)\\.0 \\(release \\1\\)\\R");
        }
    }

    @Test
    @DisplayName("diagnoses it from one address, replaces a dead node through a follower, and upgrades it")
    void operates() throws Exception {
        startThree();
        await().untilAsserted(() -> assertThat(admin(1, "doctor").out()).startsWith("HEALTHY: all 3"));
        assertThat(admin(1, "status").out()).contains(cluster.url(2), cluster.url(3));
        long leader = cluster.leader().identity().node().value();
        long follower = leader % 3 + 1;
        long dead = follower % 3 + 1;
        cluster.stop(dead);
        assertThat(admin(follower, "doctor").out()).startsWith("SERVER_DOWN");
        cluster.start(4, leader, follower);

        Result stale = admin(follower, "remove", dead, "--if-index", 999);
        Result replaced = admin(follower, "replace", dead, 4, CounterCluster.peer(4));

        assertThat(stale.err()).contains("MEMBERSHIP_HAS_CHANGED");
        assertThat(replaced.out()).doesNotContain(CounterCluster.peer(dead));
        assertThat(replaced.out().lines())
                .hasSize(4)
                .startsWith("done; the members are")
                .contains("  4  " + CounterCluster.peer(4) + "  voter");
        await().untilAsserted(() -> assertThat(admin(4, "doctor").out()).startsWith("HEALTHY: all 3"));
        assertThat(admin(4, "upgrade", "--application", 3).err())
                .contains("LEVEL_NOT_SUPPORTED", "node 4 supports", "application levels 1 to 2");
        assertThat(admin(4, "upgrade", "--application", 2).out()).contains("application level 2");
        assertThat(admin(follower, "transfer", 4).out()).startsWith("node 4 leads");
        assertThat(admin(4, "snapshot").out()).contains(", on " + cluster.url(4));
    }

    @Test
    @DisplayName("passes a replaced member's priority on, unless its successor has one")
    void passesPrioritiesOn() throws Exception {
        cluster.start(1, 1);
        cluster.increment();
        admin(1, "prioritize", 1, 10);
        cluster.start(2, 1);
        admin(1, "add", 2, CounterCluster.peer(2), "--learner");
        admin(1, "prioritize", 2, 20);
        await().untilAsserted(() -> assertThat(admin(1, "doctor").both())
                .contains("node 2 has the highest priority, 20, but is only a learner"));

        assertThat(admin(1, "replace", 1, 2, CounterCluster.peer(2)).out()).contains("node 2 has priority 20");
        cluster.start(3, 2);
        assertThat(admin(2, "replace", 2, 3, CounterCluster.peer(3)).out()).contains("node 3 has priority 20");

        cluster.start(4, 3);
        await().until(() -> cluster.leader().identity().node().value() == 3);
        var replaced = cluster.leader().membership().replace(3, 4, CounterCluster.peer(4));
        assertThat(replaced.join().members().values()).singleElement().returns(20, Member::priority);
    }

    @Test
    @DisplayName("backs it up and restores it with progress, overwriting nothing")
    void restores() throws Exception {
        cluster.start(1, 1);
        cluster.increment();
        Path file = directory.resolve("backup");

        Result backup = admin(1, "backup", file, "--progress");
        Result again = admin(1, "backup", file);
        cluster.stopAll();
        Result overStore = restore(file, 1);
        Result restore = restore(file, 5);
        assertThat(restore.both()).contains("a new cluster of one voter", "restore on no other server");
        cluster.start(5, 5);

        assertThat(List.of(backup, restore)).allSatisfy(run -> {
            assertThat(run.err()).contains("balsa: 1 of 1 MiB (100%)");
            assertThat(run.exitCode()).isZero();
        });
        assertThat(again.err()).contains("already exists");
        assertThat(overStore.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(cluster.increment()).isEqualTo(2);
    }

    @Test
    @DisplayName("is refused every operation with no, wrong or insufficient credentials")
    void needsCredentials() throws Exception {
        cluster.start(1, 1);
        Path file = directory.resolve("backup");
        String peer = CounterCluster.peer(2);
        Object[][] reads = {{"doctor"}, {"status"}, {"members"}, {"features"}};
        Object[][] changes = {
            {"add", 2, peer},
            {"replace", 1, 2, peer},
            {"remove", 1},
            {"promote", 1},
            {"demote", 1},
            {"readdress", 1, peer},
            {"prioritize", 1, 5},
            {"policy", "pause"},
            {"policy", "resume"},
            {"transfer"},
            {"upgrade"},
            {"snapshot"},
            {"backup", file}
        };

        for (Object[] command : reads) {
            assertRefused("write", command);
            assertThat(as("read", 1, command).err()).isEmpty();
        }
        for (Object[] command : changes) {
            assertRefused("read", command);
        }

        assertThat(file).doesNotExist();
        assertThat(cluster.leader().snapshots().latest()).isEmpty();
    }

    private void assertRefused(String insufficient, Object... command) throws IOException {
        for (String right : List.of("", "wrong", insufficient)) {
            Result run = as(right, 1, command);
            assertThat(run.err())
                    .as("%s as '%s'", command[0], right)
                    .contains(right.equals(insufficient) ? "403" : "401", "--token-file");
            assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
        }
    }

    @Test
    @DisplayName("has a protected live page on which the leader shows the logs of followers that it may not poll")
    void livePage() throws Exception {
        startThree();
        cluster.increment();
        RaftStatus leader = cluster.leader().status();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                URI.create(cluster.url(leader.identity().node().value()) + "/ui/stream?group=7"));
        HttpClient http = HttpClient.newHttpClient();
        assertThat(http.send(request.build(), BodyHandlers.discarding()).statusCode())
                .isEqualTo(401);
        request.header("Authorization", "Bearer " + CounterCluster.token("read"));

        try (Stream<String> lines =
                http.send(request.build(), BodyHandlers.ofLines()).body()) {
            boolean shown = lines.limit(1000)
                    .filter(line -> line.startsWith("data: "))
                    .map(line -> StrictJson.readObject(line.substring(6).getBytes(StandardCharsets.UTF_8)))
                    .anyMatch(node -> node.path("source").asString("").equals("raft")
                            && node.path("last").asLong(0) >= leader.lastIndex());

            assertThat(shown).isTrue();
        }
        await("the watch ends with its browser")
                .until(() -> Threads.named("raft-live").isEmpty());
    }

    @Test
    @DisplayName("neither uses nor changes another cluster that it finds at a member's address")
    void ignoresOtherClusters() throws Exception {
        startThree();
        cluster.increment();
        long leader = cluster.leader().identity().node().value();
        long follower = leader % 3 + 1;
        await().until(() -> cluster.node(follower).historyId().isPresent());
        for (String name : List.of("counter", "other")) {
            try (CounterCluster other = new CounterCluster(name, Files.createDirectory(directory.resolve(name)))) {
                other.start(leader, leader);
                RaftNode foreign = other.leader();
                IntStream.range(0, 20).forEach(i -> foreign.propose(new byte[1]).join());
                cluster.advertise(leader, other.url(leader));
                AdminClient client = AdminClient.builder()
                        .servers(List.of(URI.create(cluster.url(follower))))
                        .group(CounterCluster.GROUP)
                        .token(CounterCluster.token("admin"))
                        .timeout(Timeouts.ABOVE_PAUSES)
                        .build();

                assertThat(admin(follower, "status").out()).contains(other.url(leader) + " belongs to");
                assertThat(admin(follower, "members").out()).contains("not the leader");
                assertThat(admin(follower, "backup", directory.resolve(name + ".backup"), "--local")
                                .out())
                        .contains(", from ")
                        .doesNotContain(other.url(leader));
                assertThatThrownBy(() -> client.changePriority(leader, 9)).isInstanceOf(HttpCallException.class);
                assertThat(foreign.members()).allMatch(member -> member.priority() == 0);
            }
        }
    }

    @Test
    @DisplayName("does not take a replica that was removed while it was down for the group")
    void avoidsRemovedReplica() throws Exception {
        startThree();
        cluster.increment();
        await().until(() -> cluster.node(3).status().appliedIndex()
                >= cluster.leader().status().commitIndex());
        cluster.node(3).snapshots().trigger().join();
        cluster.stop(3);
        assertThat(admin(1, "remove", 3).exitCode()).isZero();
        cluster.increment();
        cluster.node(1).snapshots().trigger().join();
        cluster.stopAll();
        cluster.start(3, 1, 2, 3);

        Result alone = admin(3, "backup", directory.resolve("alone"), "--local");
        Result export = admin(3, "snapshot", "--export", directory.resolve("snapshot"), "--local");

        assertThat(List.of(alone, export))
                .allSatisfy(run -> assertThat(run.err()).contains("node 3 knows no leader and may have been removed"));
    }

    @Test
    @DisplayName("exits with 1 if nothing is new since the latest snapshot, as the help of 'snapshot' says")
    void snapshotOfNothingNew() throws IOException {
        cluster.start(1, 1);
        cluster.increment();

        await().untilAsserted(() -> {
            Result again = admin(1, "snapshot");
            assertThat(again.exitCode()).isEqualTo(1);
            assertThat(again.err()).contains("nothing was applied since the latest snapshot");
        });

        assertThat(run(List.of("snapshot", "--help")).out())
                .containsIgnoringWhitespaces(
                        "exits with 1 if that server has applied nothing since its latest snapshot");
    }

    @Test
    @DisplayName("tells how to readdress a sole voter that has moved, and warns again when it adds a node")
    void movedSoleVoter() throws IOException {
        cluster.start(1, 1);
        await().until(() -> cluster.node(1).status().membershipIndex() > 0); // the log has the address
        cluster.increment();
        cluster.stop(1);
        cluster.startAlone(1, CounterCluster.peer(11));
        cluster.increment();
        cluster.start(2, 1);
        String remedy = "'readdress 1 " + CounterCluster.peer(11) + "'";

        Result diagnosis = admin(1, "doctor");
        Result added = admin(1, "add", 2, CounterCluster.peer(2));
        admin(1, "readdress", 1, CounterCluster.peer(11));

        assertThat(diagnosis.out()).startsWith("UNHEALTHY: node 1: ADDRESS").contains(remedy);
        assertThat(added.exitCode()).isZero();
        assertThat(added.err()).contains(remedy);
        await().untilAsserted(() -> assertThat(admin(1, "doctor").out()).startsWith("HEALTHY"));
    }

    private void startThree() throws IOException {
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, 1, 2, 3);
        }
    }

    private Result restore(Path file, long id) {
        return run(List.of(
                "restore",
                file,
                "--data",
                cluster.data(id),
                "--id",
                id,
                "--address",
                CounterCluster.peer(id),
                "--progress"));
    }

    private Result admin(long server, Object... command) throws IOException {
        return as("admin", server, command);
    }

    private Result as(String right, long server, Object... command) throws IOException {
        List<Object> line = new ArrayList<>(List.of(command));
        line.addAll(List.of("--cluster", cluster.url(server), "--group", CounterCluster.GROUP, "--timeout", "15s"));
        if (!right.isEmpty()) {
            line.add("--token-file=" + Files.writeString(directory.resolve(right), CounterCluster.token(right) + "\n"));
        }
        return run(line);
    }

    private static Result run(List<Object> line) {
        return InProcess.run(BalsaMain.commandLine(), line);
    }
}
