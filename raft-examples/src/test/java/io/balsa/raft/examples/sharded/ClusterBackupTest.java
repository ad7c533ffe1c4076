package io.balsa.raft.examples.sharded;

import static io.balsa.raft.examples.sharded.ShardCluster.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores all groups of real hosts with balsa.jar's commands. */
@Tag("long")
class ClusterBackupTest {

    /** Also limits how long the command retries a failing group. */
    private static final String BRIEFLY = " --timeout 5s";

    private ShardCluster hosts;
    private ShardCluster restored;
    private Path directory;

    @BeforeEach
    void prepare(@TempDir Path root) {
        hosts = new ShardCluster(root.resolve("old"), ShardCluster.quick());
        restored = new ShardCluster(root.resolve("new"), ShardCluster.quick());
        directory = root.resolve("backup");
    }

    @AfterEach
    void stop() {
        hosts.close();
        restored.close();
    }

    @Test
    void restoresEveryGroupOfEveryHost() throws IOException {
        hosts.start(1, 2, 3);
        hosts.createRange(0, 1, 1, 2);
        hosts.createRange(5, 5, 2, 3);
        hosts.createRange(9, 10, 3);
        List.of(0, 1, 5, 9).forEach(group -> hosts.write(group, "v" + group));
        String history = hosts.leader(5).historyId().orElseThrow();

        Result backup = backup(0, " --progress" + hosts.cluster(1, 2, 3));
        hosts.close();
        restore(0, "");
        Result repeated = restore(0, " --json");
        restored.start(7);

        assertThat(backup.out()).contains("backed up 5 groups", "not across groups", "hosts [1, 2, 3]");
        assertThat(backup.err()).contains("backing up: 5 of 5 groups");
        assertThat(Files.readAllLines(directory.resolve("manifest.jsonl")))
                .hasSize(7)
                .element(3)
                .asString()
                .contains("\"group\":5", history, "\"application\":1", "\"role\":\"voter\"");
        assertThat(repeated.out()).contains("\"groups\":5");
        assertThat(restored.host(7).groups().stream().map(restored::read)).containsExactly("v0", "v1", "v5", "v9", "");
        assertThat(restored.leader(5).status().membership().voters()).containsExactly(NodeId.of(7));
        assertThat(restored.leader(5).historyId()).isPresent().get().isNotEqualTo(history);
    }

    @Test
    void refusesStaleDataAndNeverOverwrites() {
        hosts.start(1);
        assertThat(backup(1, hosts.cluster(1)).err()).contains("have no groups");
        hosts.createRange(0, 1, 1);
        backup(0, hosts.cluster(1));
        restore(0, "");
        restored.start(7);
        restored.write(1, "later");

        assertThat(backup(1, hosts.cluster(1)).err()).contains("already holds a complete backup");
        assertThat(run(1, "backup --all-groups " + hosts.data(1) + hosts.cluster(1))
                        .err())
                .contains("neither empty nor");
        assertThat(backup(2, " --group 1" + hosts.cluster(1)).err()).contains("either --group or");
        assertThat(restore(1, "").err()).contains("in use");
        assertThat(restore(1, " --cluster-name other").err()).contains("not from 'other'");
        restored.stop(7);
        assertThat(restore(1, "").err()).contains("another store already exists");
        restored.start(7);
        assertThat(restored.read(1)).isEqualTo("later");
    }

    @Test
    void aCorruptBackupIsRestoredOnlyOnRequest() throws IOException {
        hosts.start(1);
        hosts.createRange(0, 3, 1);
        hosts.write(3, "intact");
        backup(0, hosts.cluster(1));
        Path manifest = directory.resolve("manifest.jsonl");
        List<String> lines = Files.readAllLines(manifest);

        Files.write(manifest, lines.subList(0, 3));
        assertThat(restore(1, "").err()).contains("truncated");
        Files.write(
                manifest,
                lines.stream().filter(line -> !line.contains("group-2")).toList());
        assertThat(restore(1, "").err()).contains("checksum");
        Files.write(manifest, lines);
        corrupt(0);
        Files.delete(directory.resolve("group-1.snap"));
        Files.write(directory.resolve("group-2.snap"), Files.readAllBytes(directory.resolve("group-3.snap")));
        assertThat(restore(1, "").err()).contains("checksum", "missing", "not from 'sharded.2'", "--allow-incomplete");
        assertThat(restored.data(7)).doesNotExist();

        assertThat(restore(0, " --allow-incomplete").out()).contains("restored 1 group", "INCOMPLETE");
        restored.start(7);
        assertThat(restored.host(7).groups()).containsExactly(3);
        assertThat(restored.read(3)).isEqualTo("intact");
    }

    @Test
    void resumesAfterOneGroupFailed() throws IOException {
        hosts.start(1);
        hosts.createRange(0, 3, 1);
        hosts.write(0, "first");
        hosts.host(1).group(2).close();
        Result failed = backup(1, BRIEFLY + hosts.cluster(1));
        assertThat(failed.out()).contains("INCOMPLETE", "1 failed");
        assertThat(failed.err()).contains("group 2:");
        assertThat(restore(1, "").err()).contains("is incomplete");
        restored.start(1);
        restored.createRange(3, 3, 1);
        assertThat(backup(1, restored.cluster(1)).err()).contains("group 3 belongs to another cluster");
        hosts.host(1).restart(2).join();
        hosts.write(0, "second");
        hosts.write(1, "second");
        corrupt(1);
        Files.createFile(directory.resolve("backup-interrupted.part"));

        Result resumed = backup(0, hosts.cluster(1));

        assertThat(resumed.err()).contains("group-1.snap again", "resuming", "files of 2 groups");
        assertThat(directory.toFile().list()).hasSize(5);
        restored.stop(1);
        restore(0, "");
        restored.start(7);
        assertThat(restored.host(7).groups().stream().map(restored::read)).containsExactly("first", "second", "", "");
    }

    @Test
    void aHostThatIsDownMayHideGroups() {
        hosts.start(1, 2, 3);
        hosts.createRange(0, 0, 1, 2, 3);
        hosts.createRange(1, 1, 3);
        hosts.stop(3);
        hosts.write(0, "a");

        Result refused = backup(1, BRIEFLY + hosts.cluster(1, 2));
        Result accepted = backup(0, " --without-host 3" + hosts.cluster(1, 2));

        assertThat(refused.out()).contains("INCOMPLETE", "there may be others");
        assertThat(refused.err()).contains("--without-host 3");
        assertThat(accepted.err()).contains("host 3 was not asked");
        assertThat(restore(0, "").err()).contains("without hosts [3]");
    }

    @Test
    void obsoleteReplicasAreNeverExported() {
        hosts.start(1, 2, 3);
        hosts.createRange(0, 1, 1, 2, 3);
        hosts.write(0, "old");
        hosts.stop(3);
        hosts.write(0, "new");
        hosts.leader(0)
                .membership()
                .ensure(MembershipChange.begin().remove(NodeId.of(3)))
                .join();
        hosts.host(1).destroy(1).join();
        hosts.host(2).destroy(1).join();
        hosts.start(3);

        Result refused = backup(1, " --local" + BRIEFLY + hosts.cluster(3, 1, 2));
        hosts.host(3).destroy(1).join();
        Result strict = backup(1, hosts.cluster(3, 1, 2));
        Result accepted = backup(0, " --local" + hosts.cluster(3, 1, 2));

        assertThat(refused.err()).contains("group 1: its members [1, 2] have deleted it", "group destroy 1");
        assertThat(strict.err()).contains("taken with --local");
        assertThat(accepted.out()).contains("backed up 1 group", "may lack acknowledged writes");
        restore(0, "");
        restored.start(7);
        assertThat(restored.read(0)).isEqualTo("new");
    }

    @Test
    void findsAGroupThatAppearsBehindTheScan() {
        AtomicBoolean armed = new AtomicBoolean();
        hosts.start(2);
        hosts.start(
                1,
                builder -> builder.stateMachines(group -> new ObservedShard(() -> {
                    if (armed.getAndSet(false)) {
                        hosts.createRange(3, 3, 2);
                    }
                })));
        hosts.createRange(5, 5, 1);
        armed.set(true);

        assertThat(backup(0, hosts.cluster(1, 2)).out()).contains("backed up 2 groups");
    }

    @Test
    void theSingleGroupCommandsNameTheirGroup() {
        hosts.start(1);
        hosts.createRange(0, 1, 1);
        await().until(() -> hosts.leader(1).status().appliedIndex() > 0);

        for (String command : List.of("snapshot", "upgrade", "features", "members", "prioritize 1 5")) {
            Result printed = run(0, command + hosts.cluster(1));
            assertThat(printed.out()).startsWith("group 0: ");
            assertThat(printed.err()).contains("only group 0");
        }
        assertThat(run(0, "features --json" + hosts.cluster(1)).out()).startsWith("{\"group\":0,\"active\":");
        assertThat(run(0, "features --group 0" + hosts.cluster(1)).err()).isEmpty();
    }

    @Test
    void aBackupThatNamesNoGroupFailsOnceItLeavesOneOut() {
        hosts.start(1);
        hosts.createRange(0, 0, 1);
        await().until(() -> hosts.leader(0).status().appliedIndex() > 0);
        assertThat(run(0, "backup " + directory + "-whole" + hosts.cluster(1)).out())
                .startsWith("group 0: ");

        hosts.createRange(1, 1, 1);

        assertThat(run(1, "backup " + directory + "-part" + hosts.cluster(1)).err())
                .contains("lacks the host's other groups");
        assertThat(run(0, "backup --group 0 " + directory + "-named" + hosts.cluster(1))
                        .err())
                .isEmpty();
    }

    @Test
    void aBackupIsPrivate() throws IOException {
        hosts.start(1);
        hosts.createRange(0, 1, 1);
        await().until(() -> hosts.leader(1).status().appliedIndex() > 0);

        backup(0, hosts.cluster(1));

        assertThat(OtherUsers.readableIn(directory)).isEmpty();
    }

    @Test
    void aDirectoryWithAnUnresolvedVariableIsRefused() {
        hosts.start(1);

        Result printed = run(2, "backup " + directory + "/${DAY} --all-groups" + hosts.cluster(1));

        assertThat(printed.err()).contains("unresolved variable");
        assertThat(directory.resolve("${DAY}")).doesNotExist();
    }

    @Test
    void aStandaloneClusterCountsAsOneGroup() {
        try (RaftNode node = standalone(hosts.data(1), 1);
                RaftEndpoint endpoint = RaftEndpoint.builder(node).admin().start()) {
            await().until(() -> node.status().isLeader());
            node.propose("a=alone".getBytes(UTF_8)).join();
            String cluster = " --cluster " + endpoint.uri();

            assertThat(backup(0, cluster).out()).contains("backed up 1 group").doesNotContain("across groups");
            assertThat(run(0, "upgrade --all-groups" + cluster).out()).contains("1 group at");
            assertThat(run(0, "snapshot --export " + directory + ".snap" + cluster)
                            .err())
                    .isEmpty();
        }
        restore(0, "");
        assertThat(restore(1, "").err()).contains("already exists");

        try (RaftNode node = standalone(restored.data(7), 7)) {
            await().until(() -> node.status().isLeader());
            assertThat(node.query(ReadPolicy.LINEARIZABLE, 0, "a".getBytes(UTF_8))
                            .join())
                    .asString(UTF_8)
                    .isEqualTo("alone");
        }
    }

    private static RaftNode standalone(Path data, int id) {
        RaftNode node = RaftNode.builder()
                .cluster("single")
                .id(id)
                .member(id, "http://127.0.0.1:" + id)
                .stateMachine(new Shard())
                .storage(FileStorage.open(data))
                .transport(HttpTransport.builder().listen("127.0.0.1:0").build())
                .config(ShardCluster.quick().build())
                .build();
        node.start();
        return node;
    }

    private Result backup(int exitCode, String options) {
        return run(exitCode, "backup " + directory + " --all-groups" + options);
    }

    private Result restore(int exitCode, String options) {
        return run(
                exitCode,
                "restore " + directory + " --all-groups --id 7 --address http://127.0.0.1:7 --data " + restored.data(7)
                        + options);
    }

    private void corrupt(int group) throws IOException {
        Path file = directory.resolve("group-" + group + ".snap");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
    }

    /** An empty state machine that runs a callback in each snapshot. */
    private record ObservedShard(Runnable beforeSnapshot) implements StateMachine {

        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.of(out -> beforeSnapshot.run());
        }

        @Override
        public void restore(InputStream in) {}
    }
}
