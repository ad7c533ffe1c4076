package io.balsa.raft.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.access.ApplyFailure;
import io.balsa.raft.internal.shared.access.Diagnosis;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.replay.ListServer.Store;
import io.balsa.raft.storage.file.FileStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two replicas and a witness skip a command. A fixed build, which would apply it, then replays their logs without the setting. */
@DisplayName("SkipsInAReplayTest: A skipped command stays skipped in every store, from a replica's log or a witness's")
@Isolated("sets a system property that every starting node reads")
@Tag("soak")
@Timeout(300)
class SkipsInAReplayTest {

    private static final String SKIP = "balsa.skipCommand";
    private static final long POISON = 666;

    @TempDir
    private Path directory;

    private final Nodes nodes = new Nodes("bank").config(config -> config.divergenceInterval(1));
    private final Map<Integer, Supplier<List<Long>>> lists = new HashMap<>();
    private Store store = Store.MEMORY;
    private volatile boolean isFixed;
    private volatile boolean stopsNodes = true;
    private int lastId = 3;

    @AfterEach
    void close() {
        System.clearProperty(SKIP);
        nodes.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SQLITE", "ROCKSDB"})
    void theRestoredNodeAndANewMemberSkipIt(Store kind) throws IOException {
        store = kind;
        ApplyFailure failure = failInOldCluster();
        long poison = failure.firstIndex();
        System.setProperty(SKIP, failure.history() + ":" + poison + ":" + failure.term());
        long end = skipInOldCluster(poison);
        System.clearProperty(SKIP);
        isFixed = true;

        assertReplay("1", poison, poison, List.of(1L, 2L));
        assertReplay("1", poison, end, List.of(1L, 2L, 3L));
        assertReplay("3", poison, poison, List.of(1L, 2L));
        assertReplay("3", poison, end, List.of(1L, 2L, 3L));
        compactWitness(end);
        assertReplay("3", poison, poison, List.of(1L, 2L)); // the witness keeps its log behind its marker
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SQLITE", "ROCKSDB"})
    void aVerdictNeedsNoSetting(Store kind) throws IOException {
        store = kind;
        stopsNodes = false;
        RaftNode leader = startOldCluster();
        leader.snapshots()
                .backup(append(leader, 1), directory.resolve("backup"))
                .join();
        long poison = append(leader, 2) + 1;
        assertThatThrownBy(() -> append(leader, POISON)).hasMessageContaining("at index " + poison);
        long end = append(leader, 3);
        await().until(() -> nodes.all().stream().allMatch(node -> node.status().appliedIndex() >= end));
        List.of(1, 2, 3).forEach(nodes::stop);
        isFixed = true;

        assertReplay("1", poison, poison, List.of(1L, 2L));
        assertReplay("3", poison, poison, List.of(1L, 2L));
        assertReplay("3", poison, end, List.of(1L, 2L, 3L));
    }

    private ApplyFailure failInOldCluster() throws IOException {
        RaftNode leader = startOldCluster();
        leader.snapshots()
                .backup(append(leader, 1), directory.resolve("backup"))
                .join();
        append(leader, 2);
        var _ = leader.propose(command(POISON));
        ApplyFailure failure = await().until(() -> facts(leader).applyFailure(), Optional::isPresent)
                .orElseThrow();
        List.of(1, 2, 3).forEach(nodes::stop);
        return failure;
    }

    /** Returns the last command's index. */
    private long skipInOldCluster(long poison) throws IOException {
        RaftNode leader = startOldCluster();
        await().until(() -> facts(leader).firstFailed() == poison);
        long end = append(leader, 3);
        await().until(() -> nodes.all().stream().allMatch(node -> node.status().appliedIndex() >= end));
        List.of(1, 2, 3).forEach(nodes::stop);
        return end;
    }

    private void compactWitness(long end) throws IOException {
        startOldCluster();
        await().until(() -> nodes.get(3).status().appliedIndex() >= end);
        assertThat(nodes.get(3).snapshots().trigger().join().index()).isGreaterThanOrEqualTo(end);
        List.of(1, 2, 3).forEach(nodes::stop);
    }

    private RaftNode startOldCluster() throws IOException {
        start(1, store, nodes.builder(1, 3));
        start(2, store, nodes.builder(2, 3));
        startOldWitness();
        return Nodes.leaderAmong(List.of(nodes.get(1), nodes.get(2)));
    }

    private void startOldWitness() throws IOException {
        RaftNode.Builder builder = RaftNode.builder().cluster("bank").id(3).transport(nodes.network.transport());
        List.of(1, 2, 3).forEach(id -> builder.member(id, "local:" + id));
        start(3, Store.WITNESS, builder);
    }

    private void assertReplay(String source, long poison, long target, List<Long> expected) throws IOException {
        int first = ++lastId;
        int second = ++lastId;
        String printed = InProcess.run(
                        BalsaMain.commandLine(),
                        List.of(
                                "restore",
                                directory.resolve("backup"),
                                "--replay=" + directory.resolve(source).resolve("raft"),
                                "--to-index=" + target,
                                "--data=" + directory.resolve(first + "/raft"),
                                "--id=" + first,
                                "--address=" + peer(first)))
                .succeeded()
                .out();
        assertThat(printed).contains("the commands at [" + poison + "] stay failed");

        for (int starts = 0; starts < 2; starts++) {
            if (starts > 0) {
                nodes.stop(first);
            }
            start(first, store, nodes.builder(first).member(first, peer(first)))
                    .awaitLeader()
                    .join();
            assertThat(list(first)).isEqualTo(expected);
        }
        RaftNode restored = nodes.get(first);
        RaftNode joiner = start(
                second, store, nodes.builder(second).member(first, peer(first)).join());
        await().ignoreExceptions()
                .untilAsserted(() ->
                        restored.membership().addLearner(second, peer(second)).join());
        joiner.awaitApplied(append(restored, 4)).join();

        List<Long> all = new ArrayList<>(expected);
        all.add(4L);
        assertThat(list(first)).isEqualTo(all);
        assertThat(list(second)).isEqualTo(all);
        assertThat(restored.divergences()).isEmpty();
        nodes.stop(second);
        nodes.stop(first);
    }

    private RaftNode start(int id, Store kind, RaftNode.Builder builder) throws IOException {
        Path home = Files.createDirectories(directory.resolve(Integer.toString(id)));
        lists.put(id, ListServer.attach(kind, home, builder, number -> {
            if (number == POISON && !isFixed && stopsNodes) {
                throw new LinkageError("poison");
            } else if (number == POISON && !isFixed) {
                throw new IllegalStateException("poison");
            }
        }));
        return nodes.start(builder.storage(FileStorage.open(home.resolve("raft"))));
    }

    private List<Long> list(int id) {
        return nodes.get(id).read(ReadPolicy.LINEARIZABLE, lists.get(id)).join();
    }

    private static long append(RaftNode node, long number) {
        return node.propose(command(number)).join().index();
    }

    private static byte[] command(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static String peer(int id) {
        return "http://127.0.0.1:" + id; // a LocalNetwork never dials it
    }

    private static Diagnosis facts(RaftNode node) {
        return NodeAccess.of(node).diagnosis().orElseThrow();
    }
}
