package io.balsa.raft.examples.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.examples.kvstore.demo.FreePorts;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ForeignHistoryTest: On real files and HTTP")
@Tag("long")
final class ForeignHistoryTest {

    @AutoClose
    private final Nodes nodes = new Nodes("same-name").config(config -> config.catchUpTimeout(Timeouts.ABOVE_PAUSES));

    @TempDir
    private Path directory;

    @Test
    @DisplayName("a node that once ran alone is refused as a voter and keeps its data")
    void refusesAnotherBootstrap() throws Exception {
        List<Integer> ports = FreePorts.take(2);
        List<Byte> applied = new CopyOnWriteArrayList<>();
        try (RaftNode alone = start(2, ports.get(1), new ArrayList<>())) {
            alone.propose(new byte[] {2}).get(30, TimeUnit.SECONDS);
        }
        RaftNode leader = start(1, ports.get(0), new ArrayList<>());
        leader.propose(new byte[] {1}).get(30, TimeUnit.SECONDS);
        RaftNode foreign = start(2, ports.get(1), applied);

        CompletableFuture<Membership> added = leader.membership().addVoter(2, "127.0.0.1:" + ports.get(1));

        await().until(() -> foreign.health().has(RaftHealth.Kind.FOREIGN_HISTORY)
                && leader.health().has(RaftHealth.Kind.FOREIGN_HISTORY));
        assertThatThrownBy(() -> added.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(ChangeRefusedException.class);
        assertThat(applied).containsExactly((byte) 2);
        assertThat(leader.status().membership().voters()).containsExactly(NodeId.of(1));
    }

    private RaftNode start(int id, int port, List<Byte> applied) {
        RaftNode node = nodes.start(nodes.builder(id)
                .member(id, "127.0.0.1:" + port)
                .stateMachine(command -> {
                    applied.add(command.data()[0]);
                    return new byte[0];
                })
                .storage(FileStorage.open(directory.resolve("node" + id)))
                .transport(HttpTransport.builder().listen("127.0.0.1:" + port).build()));
        await().until(
                        node::status,
                        status -> status.isLeader()
                                && status.membershipIndex() > 0
                                && status.appliedIndex() == status.lastIndex());
        return node;
    }
}
