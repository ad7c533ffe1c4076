package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The initial voters are 1, 2 and 3. Commands name every server that was ever started, unless a test removes it. */
@DisplayName("BootstrapCommandTest: balsa bootstrap")
@Timeout(120)
@Tag("long")
class BootstrapCommandTest {

    private final TreeSet<Long> named = new TreeSet<>();

    @TempDir
    private Path directory;

    @AutoClose
    private CounterCluster cluster;

    private Path token;

    @BeforeEach
    void create() throws IOException {
        cluster = new CounterCluster("counter", directory);
        token = Files.writeString(directory.resolve("token"), CounterCluster.token("admin"));
    }

    @Test
    @DisplayName("starts the cluster that the doctor finds waiting, and says so when it is repeated")
    void startsOnce() throws IOException {
        startInitial(1, 2, 3);
        awaitDoctor(29, "AWAITS_BOOTSTRAP", "run 'bootstrap'");

        String first = admin(0, "bootstrap", "--json");
        cluster.increment();

        String id = cluster.leader().historyId().orElseThrow();
        assertThat(first).contains("\"historyId\":\"" + id + "\"", "\"changed\":true");
        assertThat(admin(0, "bootstrap")).contains("already exists", id);
        assertThat(admin(0, "bootstrap", "--json")).contains(id, "\"changed\":false");
        assertThat(cluster.increment()).isEqualTo(2);
    }

    @Test
    @DisplayName("refuses while a named server that is no initial member does not answer")
    void silentSpare() throws IOException {
        startInitial(1, 2, 3);
        startLearner();
        cluster.stop(4);

        assertThat(admin(1, "bootstrap")).contains("cannot check that every server is empty", cluster.url(4));
        assertThat(admin(29, "doctor")).contains("may have data").doesNotContain("run 'bootstrap", "balsa bootstrap");
        assertThat(cluster.node(1).status().lastIndex()).isZero();
    }

    @Test
    @DisplayName("names an address on which the initial members disagree")
    void mistypedAddress() throws IOException {
        startInitial(1, 3);
        cluster.startExplicit(2, CounterCluster.peer(9));

        assertThat(admin(1, "bootstrap"))
                .contains("of node 2 differ", "Member 3 has the address")
                .contains(CounterCluster.peer(3) + " on nodes [1, 3]", CounterCluster.peer(9) + " on nodes [2]");
        assertThat(cluster.node(1).status().lastIndex()).isZero();
    }

    @Test
    @DisplayName("'doctor' names the voter that an automatic bootstrap waits for")
    void missingVoter() throws IOException {
        for (long id = 1; id <= 2; id++) {
            cluster.start(id, 1, 2, 3);
            named.add(id);
        }

        awaitDoctor(26, "it waits for node 3.");
    }

    @Test
    @DisplayName("needs an initial voter, and takes --despite for one group only")
    void badInput() throws IOException {
        startLearner();

        assertThat(admin(1, "bootstrap")).contains("none of the nodes [4] is an initial voter");
        assertThat(run(2, "bootstrap", "--all-groups", "--despite", "a", "--cluster", cluster.url(4)))
                .contains("--despite with --group");
    }

    @Test
    @DisplayName("names an initial member that does not reply to its peers")
    void silentMember() throws IOException {
        startInitial(1, 2);

        assertThat(admin(1, "bootstrap")).contains("MEMBER_SILENT", "3");
        assertThat(cluster.node(1).status().lastIndex()).isZero();
    }

    @Test
    @DisplayName("refuses while a learner has the data, which the doctor's steps bring back")
    void learnerSurvives() throws IOException {
        String lost = loseAllVoters();

        assertThat(admin(1, "bootstrap")).contains("nodes [4] have data");
        assertThat(admin(1, "bootstrap", "--despite", lost)).contains("nodes [4] have data");
        assertThat(awaitDoctor(
                        12,
                        "The best survivor is node 4",
                        "'force-membership --data DIR --id 4 --address " + CounterCluster.peer(4) + " --yes'",
                        "run 'add ID ADDRESS' for each of [1, 2, 3]"))
                .doesNotContain("'bootstrap", "balsa bootstrap");

        cluster.stop(4);
        run(0, "force-membership", "--data", cluster.data(4), "--id", 4, "--address", CounterCluster.peer(4), "--yes");
        startLearner();
        for (long id = 1; id <= 3; id++) {
            admin(0, "add", id, CounterCluster.peer(id));
        }
        awaitDoctor(0, "all 4 servers are healthy");
        assertThat(cluster.increment()).isEqualTo(2);
    }

    @Test
    @DisplayName("overrides evidence only if --despite names its history")
    void evidence() throws IOException {
        startInitial(1, 2, 3);
        admin(0, "bootstrap");
        cluster.increment();
        String lost = cluster.leader().historyId().orElseThrow();
        await().until(() -> cluster.node(3).historyId().isPresent());
        cluster.stop(1);
        cluster.stop(2);
        await().until(() -> !cluster.node(3).status().isLeader()); // or it would copy its log to the empty nodes
        wipeAndStart(1, 2);
        await().until(() -> cluster.node(1).health().has(RaftHealth.Kind.CANNOT_VOTE));
        cluster.stop(3);
        wipeAndStart(3);

        assertThat(awaitDoctor(12, "has had data")).doesNotContain("'bootstrap", "balsa bootstrap");
        assertThat(admin(1, "bootstrap")).contains("HISTORY_EXISTS", lost);
        assertThat(admin(1, "bootstrap", "--despite", "0123456789abcdef")).contains("HISTORY_EXISTS", lost);
        assertThat(admin(0, "bootstrap", "--despite", lost)).contains("bootstrapped");
        assertThat(cluster.increment()).isEqualTo(1);
    }

    /** Returns the history id. */
    private String loseAllVoters() throws IOException {
        startInitial(1, 2, 3);
        admin(0, "bootstrap");
        startLearner();
        admin(0, "add", 4, CounterCluster.peer(4), "--learner");
        cluster.increment();
        long committed = cluster.leader().status().commitIndex();
        await().until(() -> cluster.node(4).status().appliedIndex() >= committed);
        String id = cluster.leader().historyId().orElseThrow();
        cluster.stopAll();
        wipeAndStart(1, 2, 3);
        startLearner();
        return id;
    }

    private void wipeAndStart(long... ids) throws IOException {
        for (long id : ids) {
            Files.move(cluster.data(id), directory.resolve("lost-" + id));
        }
        startInitial(ids);
    }

    private void startInitial(long... ids) throws IOException {
        for (long id : ids) {
            cluster.startExplicit(id);
            named.add(id);
        }
    }

    private void startLearner() throws IOException {
        cluster.start(4, 1, 2, 3);
        named.add(4L);
    }

    private String awaitDoctor(int exitCode, String... phrases) {
        await().untilAsserted(() -> assertThat(admin(exitCode, "doctor")).contains(phrases));
        return admin(exitCode, "doctor");
    }

    private String admin(int exitCode, Object... command) {
        String servers = named.stream().map(cluster::url).collect(Collectors.joining(","));
        List<Object> options = List.of("--cluster", servers, "--group", CounterCluster.GROUP, "--token-file", token);
        return run(exitCode, Stream.concat(Stream.of(command), options.stream()).toArray());
    }

    /** Checks the exit code, and returns both output streams. */
    private static String run(int exitCode, Object... line) {
        return InProcess.run(BalsaMain.commandLine(), List.of(line))
                .exitedWith(exitCode)
                .both();
    }
}
