package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RemoteGroup;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.storage.MemoryHostStorage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs balsa.jar's commands and a client against real hosts and endpoints. */
class HostOperationsTest {

    private static final int GROUPS = Integer.getInteger("host.groups", 60) / 3 * 3;
    private static final Duration PATIENCE = Duration.ofSeconds(20 + GROUPS / 50);

    private final Map<Integer, ShardServer> servers = new TreeMap<>();

    @AfterEach
    void stop() {
        servers.values().parallelStream().forEach(ShardServer::close);
    }

    @Test
    void badInputIsRefusedAndChangesNothing() {
        start(1, 2);
        balsa(0, "group create 5-6 --hosts " + members(1), 1);
        balsa(0, "group destroy 6 --all-hosts --yes", 1);

        assertThat(balsa(1, "group create 5 --hosts 1", 1)).contains("group 5: it already exists");
        assertThat(balsa(1, "group create 5-6 --hosts " + members(2), 1, 2))
                .contains("2 failed", "already exists", "group 6 was deleted");
        assertThat(balsa(1, "group create 7 --hosts " + members(1, 2), 1)).contains("host 2 is not among");
        assertThat(balsa(2, "group create 7 --hosts 2", 2)).contains("2=ADDRESS");
        assertThat(balsa(2, "group create 9-7 --hosts 1", 1)).contains("must ascend");
        assertThat(balsa(1, "group delete 5 --host 1", 1)).contains("STILL_MEMBER");
        assertThat(balsa(2, "group destroy 5 --host 1", 1)).contains("--yes");
        assertThat(balsa(2, "host drain 1 --group 5", 1)).contains("does not take --group");
        assertThat(balsa(1, "host replace 9 2 " + peer(2), 1, 2)).contains("no group of host 9");
        assertThat(balsa(1, "host replace 1 2 " + peer(1), 1, 2)).contains("host 1 has the address");
        assertThat(balsa(1, "group restart 100-199 --host 1", 1))
                .contains("100 failed")
                .hasLineCount(11);

        assertThat(host(1).groups()).containsExactly(5);
        assertThat(host(2).groups()).isEmpty();
    }

    @Test
    @Tag("long")
    void everyPathTellsUnknownFromDeleted() {
        start(1, 2);
        balsa(0, "group create 6 --hosts " + members(1), 1);
        balsa(0, "group destroy 6 --host 1 --yes", 1);

        for (String command : List.of(
                "status --group",
                "doctor --group",
                "members --group",
                "features --group",
                "transfer --group",
                "snapshot --group",
                "group restart --host 1",
                "group delete --host 1",
                "group join --host 2",
                "group destroy --all-hosts --yes")) {
            assertThat(balsa(1, command + " 0", 1, 2)).contains("group 0", "has no replica");
            assertThat(balsa(1, command + " 6", 1, 2)).contains("group 6", "was deleted");
        }
        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, url(1), url(2))) {
            assertThatThrownBy(client.group(0).propose(new byte[1])::join)
                    .cause()
                    .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.UNKNOWN_GROUP);
            assertThatThrownBy(client.group(6).propose(new byte[1])::join)
                    .cause()
                    .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.DELETED_GROUP);
        }
    }

    @Test
    @Tag("long")
    void findsAndMovesAGroupThatTheSeedDoesNotHost(@TempDir Path directory) {
        start(1, 2, 3);
        balsa(0, "group create 1 --hosts " + members(1, 2), 1, 2);
        host(2).create(2, List.of(servers.get(2).member(), servers.get(3).member()))
                .join(); // as if interrupted
        balsa(0, "group create 2 --hosts 2,3", 2, 3);
        balsa(0, "group create 3 --hosts 3", 3);
        eventually(0, "doctor", "HEALTHY: all 3", 1);

        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, url(1))) {
            client.group(3).propose("a=b".getBytes(UTF_8)).join();
            assertThat(balsa(0, "status --group 3", 1))
                    .contains(url(3), "leader")
                    .hasLineCount(2);
            balsa(0, "backup --group 3 " + directory.resolve("backup"), 1);
            balsa(0, "group join 3 --host 2", 1);
            balsa(0, "replace --group 3 3 2 " + peer(2), 1);
            eventually(0, "group delete 3 --host 3", "1 group", 1);

            assertThat(read(client.group(3))).isEqualTo("b");
        }
        servers.remove(3).close();
        eventually(12, "doctor", "voters [2, 3], such as group 2; start [3]", 1);
        assertThat(balsa(1, "group destroy 2 --all-hosts --yes", 1)).contains("host 3 is not among");
    }

    @Test
    @Tag("long")
    void inspectsBalancesDrainsAndReplacesHosts() {
        start(1, 2, 3, 4, 5);
        balsa(0, "group create 1-" + GROUPS + " --hosts " + members(1, 2, 3), 1, 2, 3);
        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, url(1))) {
            client.group(7).propose("a=b".getBytes(UTF_8)).join();
            inspectsWithoutWaking();
            restartsAStoppedReplica();
            drainsAndBalances();
            replacesADeadAndALiveHost();

            assertThat(read(client.group(7))).isEqualTo("b");
        }
    }

    private void inspectsWithoutWaking() {
        eventually(0, "doctor", "HEALTHY: all 3", 1);
        await().atMost(PATIENCE).until(() -> host(1).status().quiescent() == GROUPS);

        assertThat(balsa(0, "status", 1)).hasLineCount(4).contains("quiescent", " " + GROUPS + " ");
        assertThat(balsa(0, "doctor --json", 1)).hasSizeLessThan(5000);
        assertThat(balsa(0, "group list", 1)).hasLineCount(52).contains("--from 51");
        assertThat(balsa(0, "group list --problems --json", 1)).contains("\"groups\":[]", "\"next\":null");
        assertThat(host(1).status().quiescent()).isEqualTo(GROUPS);
    }

    private void restartsAStoppedReplica() {
        host(2).group(7).snapshots().trigger().join();
        host(2).group(7).close();

        assertThat(balsa(19, "doctor", 1)).contains("server 2: group 7", "group restart");
        assertThat(balsa(0, "group list --problems --host 2", 1))
                .hasLineCount(2)
                .contains(" 7 ");
        balsa(0, "group restart 7 --host 2", 1);
        eventually(0, "doctor", "HEALTHY", 1);
        assertThat(host(2).group(7)
                        .query(ReadPolicy.LOCAL, 0, "a".getBytes(UTF_8))
                        .join())
                .asString(UTF_8)
                .isEqualTo("b");
    }

    private void drainsAndBalances() {
        balsa(0, "host drain 3", 1);
        balsa(0, "host balance", 1);
        assertThat(host(3).status().leaders()).isZero();
        assertThat(balsa(0, "status", 1)).containsOnlyOnce("draining");

        balsa(0, "host undrain 3", 1);
        balsa(0, "host balance", 1);
        assertThat(Stream.of(1, 2, 3).map(id -> host(id).status().leaders())).containsOnly(GROUPS / 3);
    }

    private void replacesADeadAndALiveHost() {
        assertThat(balsa(1, "host replace 3 2 " + peer(2), 1)).contains("both members");
        balsa(0, "add --learner --group 7 4 " + peer(5), 1); // what a mistyped address leaves behind
        servers.remove(3).close();

        assertThat(balsa(0, "host replace 3 4 " + peer(4), 1, 4)).contains("in " + GROUPS + " groups");
        assertThat(balsa(0, "host replace 3 4 " + peer(4), 1)).contains("in 0 groups");
        assertThat(balsa(0, "host replace 1 5 " + peer(5), 1, 5)).contains("in " + GROUPS + " groups");

        servers.remove(1).close();
        eventually(0, "doctor", "HEALTHY: all 3", 5);
        assertThat(host(5).groups())
                .hasSize(GROUPS)
                .allSatisfy(group -> assertThat(
                                host(5).group(group).status().membership().voters())
                        .containsExactly(NodeId.of(2), NodeId.of(4), NodeId.of(5)));
    }

    private void start(int... ids) {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(600 + GROUPS / 2))
                .heartbeatInterval(Duration.ofMillis(50 + GROUPS / 20))
                .transferOnClose(false)
                .build();
        Arrays.stream(ids).forEach(id -> servers.put(id, ShardServer.start(id, new MemoryHostStorage(), config)));
    }

    private RaftHost host(int id) {
        return servers.get(id).host();
    }

    private String url(int id) {
        return servers.get(id).endpoint().uri().toString();
    }

    private String peer(int id) {
        return servers.get(id).member().address();
    }

    private String members(int... ids) {
        return Arrays.stream(ids).mapToObj(id -> id + "=" + peer(id)).collect(Collectors.joining(","));
    }

    private static String read(RemoteGroup group) {
        return new String(
                group.read(ReadPolicy.LINEARIZABLE, "a".getBytes(UTF_8)).join(), UTF_8);
    }

    private void eventually(int exitCode, String command, String expected, int seed) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(balsa(exitCode, command, seed)).contains(expected));
    }

    /** Checks the exit code, and returns both output streams. */
    private String balsa(int exitCode, String command, int... seeds) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        String cluster = Arrays.stream(seeds).mapToObj(this::url).collect(Collectors.joining(","));
        String line = command + " --timeout " + PATIENCE.toSeconds() + "s --cluster " + cluster;
        int actual = BalsaMain.commandLine().setOut(writer).setErr(writer).execute(line.split(" ", -1));
        assertThat(actual).as("%s printed %s", command, output).isEqualTo(exitCode);
        return output.toString();
    }
}
