package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@Tag("long")
@DisplayName("KvAdminIT: kvstore.jar's operator commands")
class KvAdminIT extends ProcessClusterFixture {

    private void start(int founders, int slots) throws Exception {
        LocalCluster.Options options = LocalCluster.Options.of(founders, Timeouts.ABOVE_PAUSES)
                .withSlots(slots)
                .withExtras("--snapshot-trailing", "0", "--lease-reads");
        create(options);
        cluster.startAll();
    }

    @Test
    @DisplayName("members, add, promote, demote, transfer and remove report their result, or the reason for a refusal")
    void changesMembers() throws Exception {
        start(2, 3);
        long leader = operator.awaitLeader();
        cluster.startJoining(3);
        cluster.awaitUp(3);
        String address = cluster.raftAddress(3).toString();

        assertThat(command("add", "--learner", "3", address).out()).contains("3  " + address + "  learner");
        assertRefused("ALREADY_A_MEMBER", "add", "3", "http://127.0.0.1:1");
        operator.done("POST", "/admin/members/3/promote", java.util.Map.of());
        assertThat(command("promote", "3").out()).contains("already done");
        assertThat(command("add", "3", address).out()).contains("already done", "3  " + address + "  voter");
        JsonNode members =
                StrictJson.readObject(command("members", "--json").out().getBytes(StandardCharsets.UTF_8));
        assertThat(members.path("members")).hasSize(3);
        assertThat(command("members").out()).contains(", the leader").contains(address);
        assertRefused("MEMBERSHIP_HAS_CHANGED", "demote", "3", "--if-index", "1");
        String index = members.path("index").asString();
        assertThat(command("demote", "3", "--if-index", index).out()).contains(address + "  learner");
        assertRefused("NOT_A_VOTER", "transfer", "3");
        assertRefused("NOT_A_MEMBER", "remove", "9");
        assertThat(command("prioritize", "3", "5").exitCode()).isZero();

        long other = 3 - leader;
        assertThat(command("transfer", "" + other).out()).isEqualTo(lines("node " + other + " leads now"));
        assertRefused("ALREADY_LEADS", "transfer", "" + other);
        String follower = cluster.client(leader).toString();
        assertThat(Examples.kvstore("bootstrap", "--cluster", follower).out()).contains("already exists");
        assertThat(command("remove", "3", "--json").out()).contains("\"members\":[{\"id\":1,");
        assertThat(command("remove", "3").out()).contains("already done");
        assertThat(command("remove", "" + leader).exitCode()).isZero();
        assertRefused("LAST_VOTER", "remove", "" + other);
    }

    @Test
    @DisplayName("snapshot --export and server --from-snapshot start a new server with the existing data")
    void exportsAndSeeds() throws Exception {
        start(1, 2);
        KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
        client.put("before", new byte[] {1});
        Path file = directory.resolve("exported");

        String server = cluster.client(1).toString();
        Result exported = Jar.run(directory, "snapshot", "--export", file.toString(), "--cluster", server);
        assertThat(errorsOf(exported)).isEmpty();
        assertThat(exported.out()).startsWith("snapshot up to index ").contains(", in " + file);
        Result again = Examples.kvstore("snapshot", "--export", file.toString(), "--cluster", server);
        assertThat(errorsOf(again)).isEqualTo(lines("kvstore: the file " + file + " already exists"));

        client.put("after", new byte[] {2});
        try (LocalCluster seeded = seeded(file)) {
            seeded.startJoining(2);
            seeded.awaitUp(2);
            assertThat(seeded.stats(2).path("snapshotIndex").asLong()).isPositive();
            KvClient own =
                    new KvClient(List.of(seeded.client(2)), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
            assertThat(own.getLocal("before")).hasValue(new byte[] {1});
            Result added = Examples.kvstore("add", "2", seeded.raftAddress(2).toString(), "--cluster", server);
            assertThat(errorsOf(added)).isEmpty();
            assertThat(own.get("after")).hasValue(new byte[] {2});
            seeded.kill(2);
            assertThat(Jar.run(directory, withSeed(file, "1").toArray(String[]::new))
                            .err())
                    .contains("kvstore: ")
                    .contains("already");
        }
    }

    /**
     * Returns a cluster at the same addresses whose servers start from the snapshot. The test starts only its server 2.
     */
    private LocalCluster seeded(Path file) {
        return cluster.with(List.of("--from-snapshot", file.toString()));
    }

    private List<String> withSeed(Path file, String id) {
        List<String> arguments = new ArrayList<>(cluster.serverArguments(1));
        arguments.set(arguments.indexOf("--listen") + 1, "127.0.0.1:0");
        arguments.set(arguments.indexOf("--http") + 1, "127.0.0.1:0");
        arguments.set(arguments.indexOf("--data") + 1, cluster.dataOf(2).toString());
        arguments.addAll(List.of("--from-snapshot", file.toString()));
        assertThat(arguments).contains(id);
        return arguments;
    }

    @Tag("soak")
    @Test
    @DisplayName("force-membership turns the only survivor into a cluster of one, but only with --yes")
    void forcesMembership() throws Exception {
        start(3, 3);
        KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
        client.put("k", new byte[] {7});
        new Operator(cluster).awaitCaughtUp(1);
        String[] command = {
            "force-membership",
            "--data",
            cluster.dataOf(1).toString(),
            "--id",
            "1",
            "--address",
            cluster.raftAddress(1).toString()
        };
        assertThat(Jar.run(directory, with(command, "--yes")).err())
                .contains("kvstore: ")
                .contains("in use");
        cluster.killAll();

        Result doubtful = Jar.run(directory, command);
        assertThat(doubtful.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(doubtful.err()).contains("may lose acknowledged writes").contains("add --yes");
        Result done = Jar.run(directory, with(command, "--yes", "--json"));
        assertThat(done.err()).isEmpty();
        JsonNode answer = StrictJson.readObject(done.out().getBytes(StandardCharsets.UTF_8));
        assertThat(answer.path("before")).hasSize(3);
        assertThat(answer.path("after")).hasSize(1);

        cluster.start(1);
        cluster.awaitUp(1);
        KvClient survivor =
                new KvClient(List.of(cluster.client(1)), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
        assertThat(survivor.get("k")).hasValue(new byte[] {7});
        survivor.put("k", new byte[] {8});
    }

    @Tag("soak")
    @Test
    @DisplayName("GET serves lease reads, and a follower serves a client's own writes locally")
    void servesLeaseAndLocalReads() throws Exception {
        start(3, 3);
        long leader = new Operator(cluster).awaitLeader();
        KvClient client =
                new KvClient(List.of(cluster.client(leader)), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
        for (int i = 0; i < 50; i++) {
            byte[] value = ("" + i).getBytes(StandardCharsets.UTF_8);
            long index = client.put("k", value);

            assertThat(client.get("k", "consistency=lease")).hasValue(value);
            for (long id = 1; id <= 3; id++) {
                client.beginWith(cluster.client(id));
                assertThat(client.get("k", "consistency=local&minIndex=" + index))
                        .hasValue(value);
            }
            client.beginWith(cluster.client(leader));
        }
    }

    /** Standard error without the notices of a command that a slow machine has kept waiting. */
    private static String errorsOf(Result run) {
        return run.err().replaceAll("(?m)^kvstore: still waiting after \\d+ s: .*\\R", "");
    }

    private void assertRefused(String reason, String... arguments) {
        Result run = command(arguments);
        assertThat(errorsOf(run))
                .startsWith("kvstore: refused (" + reason + "): ")
                .hasLineCount(1);
        assertThat(run.out()).isEmpty();
        assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    private Result command(String... arguments) {
        String servers = cluster.clients().stream().map(Object::toString).collect(Collectors.joining(","));
        return Examples.kvstore(with(arguments, "--cluster", servers));
    }

    private static String[] with(String[] arguments, String... more) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    private static String lines(String line) {
        return line + System.lineSeparator();
    }
}
