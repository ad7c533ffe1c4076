package io.balsa.raft.views;

import static io.balsa.raft.views.Store.PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random faults seldom replace the state in the middle of a query, so these tests hold a query open meanwhile. */
@DisplayName("HeldQueryTest: A query that is running on a view")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HeldQueryTest {

    private final Register register = new Register();
    private final Nodes nodes = new Nodes("views")
            .config(config ->
                    config.snapshots(SnapshotConfig.builder().trailingEntries(0).build()));

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        register.released.complete(null);
        nodes.close();
    }

    private RaftNode start(Store store, long id, int voters, Register program) {
        return nodes.start(nodes.builder(id, voters)
                .applicationLevels(1, 3)
                .stateMachine(store.machine(directory.resolve("node-" + id), program)));
    }

    private RaftNode startAlone(Store store) {
        RaftNode node = start(store, 1, 1, register);
        write(1, List.of(node));
        return node;
    }

    /** Returns node 3, which does not lead. */
    private RaftNode startFollower(Store store) {
        start(store, 1, 3, new Register());
        start(store, 2, 3, new Register());
        RaftNode follower = start(store, 3, 3, register);
        await().ignoreExceptions().until(() -> {
            if (nodes.leader().equals(follower)) {
                follower.transferLeadership(1).join();
            }
            return !nodes.leader().equals(follower);
        });
        write(1, nodes.all());
        return follower;
    }

    private void write(long value, List<RaftNode> appliers) {
        long index = await().ignoreExceptions()
                .until(
                        () -> Nodes.leaderAmong(appliers)
                                .propose(PROTOCOL.commands().encode(value))
                                .join()
                                .index(),
                        at -> at > 0);
        appliers.forEach(node -> node.awaitApplied(index).join());
    }

    private CompletableFuture<Long> hold(RaftNode node) {
        CompletableFuture<Long> query = PROTOCOL.client(node).read(ReadPolicy.LOCAL, Register.HELD);
        register.holding.join();
        return query;
    }

    @ParameterizedTest
    @EnumSource
    void delaysNeitherCommandsNorOtherQueries(Store store) {
        RaftNode node = startAlone(store);
        CompletableFuture<Long> query = hold(node);

        write(2, List.of(node));
        long later = PROTOCOL.client(node).read(Register.PLAIN).join();

        assertThat(later).isEqualTo(2);
        assertThat(query).isNotDone();
        register.released.complete(null);
        assertThat(query.join()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void runsAgainAfterARestore(Store store) {
        RaftNode follower = startFollower(store);
        CompletableFuture<Long> query = hold(follower);
        List<RaftNode> others = List.of(nodes.get(1), nodes.get(2));
        nodes.network.partition(Set.of(NodeId.of(1), NodeId.of(2)), Set.of(NodeId.of(3)));
        write(2, others);
        others.forEach(node -> node.snapshots().trigger().join());
        write(2, others); // so that the logs have been compacted

        nodes.network.heal();
        follower.awaitApplied(nodes.leader().status().commitIndex()).join();
        register.released.complete(null);

        assertThat(query.join()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void runsAgainAfterALevelChangeWithAMigration(Store store) {
        RaftNode node = startAlone(store);
        CompletableFuture<Long> query = hold(node);

        activate(node, 2);
        register.released.complete(null);

        assertThat(query.join()).isEqualTo(-1);
    }

    @ParameterizedTest
    @EnumSource(names = "SQLITE")
    void runsAgainAfterALevelChangeWithoutAMigration(Store store) {
        RaftNode node = startAlone(store);
        activate(node, 2);
        CompletableFuture<Long> query = hold(node);

        activate(node, 3);
        register.released.complete(null);

        assertThat(query.join()).isOne();
    }

    private static void activate(RaftNode node, int level) {
        node.features().activate(new Levels(Levels.LATEST_LIBRARY, level)).join();
    }

    @ParameterizedTest
    @EnumSource
    void failsIfItsNodeIsQuarantined(Store store) {
        RaftNode follower = startFollower(store);
        CompletableFuture<Long> query = hold(follower);
        register.diverges = true;

        write(2, List.of(nodes.get(1), nodes.get(2)));
        await().until(() -> !follower.divergences().isEmpty());
        register.released.complete(null);

        assertThatThrownBy(query::join).hasCauseInstanceOf(RaftException.class).hasMessageContaining("quarantine");
    }

    @ParameterizedTest
    @EnumSource(names = {"SQLITE", "ROCKSDB"})
    void runsAgainAfterARebuildThatAnotherQueryHasCaused(Store store) {
        RaftNode follower = startFollower(store);
        CompletableFuture<Long> query = hold(follower);
        write(2, nodes.all());

        CompletableFuture<Long> finder = PROTOCOL.client(follower).read(ReadPolicy.LOCAL, Register.FINDS_CORRUPTION);

        assertThatThrownBy(finder::join).hasCauseInstanceOf(CorruptStateException.class);
        assertThat(query.join()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"SQLITE", "ROCKSDB"})
    void isInterruptedWhenItsNodeCloses(Store store) {
        RaftNode node = startAlone(store);
        CompletableFuture<Long> query = hold(node);

        node.close();

        assertThatThrownBy(query::join).hasCauseInstanceOf(NodeStoppedException.class);
        assertThat(node.terminated()).isCompleted();
    }
}
