package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.PATIENCE;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests application code that never returns, even when interrupted, on real threads. */
@DisplayName("HangingSnapshotsTest: Closing a node, when a snapshot hangs")
@Timeout(120)
class HangingSnapshotsTest {

    private final CountDownLatch release = new CountDownLatch(1);
    private final CountDownLatch blocked = new CountDownLatch(1);

    private void hang() {
        blocked.countDown();
        Threads.hangUntil(release);
    }

    @AfterEach
    void noThreadIsLeft() {
        release.countDown();
        await().until(() -> Threads.named("raft-").isEmpty());
    }

    private abstract static class State implements StateMachine {
        boolean hasApplied; // the snapshot before the first entry must not hang

        @Override
        public byte[] apply(Command command) {
            hasApplied = true;
            return command.data();
        }

        @Override
        public void restore(InputStream in) {}
    }

    private static RaftNode leader(LocalCluster cluster, StateMachine stateMachine) throws Exception {
        RaftNode node = cluster.builder(1, stateMachine)
                .config(RaftConfig.builder()
                        .electionTimeout(Timeouts.ABOVE_PAUSES)
                        .heartbeatInterval(Duration.ofMillis(50))
                        .closeTimeout(Duration.ofMillis(200))
                        .build())
                .build();
        node.start();
        await().until(() -> node.status().isLeader());
        LocalCluster.get(node.propose(bytes("a")));
        return node;
    }

    private void assertAnsweredOnceClosed(RaftNode node, CompletableFuture<SnapshotInfo> future) throws Exception {
        assertThat(blocked.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        node.close();
        boolean answered = future.isDone();
        release.countDown();
        assertThat(answered).as("answered by the time the node was closed").isTrue();
        assertThatThrownBy(() -> future.get(0, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(NodeStoppedException.class);
    }

    @Test
    @DisplayName("while it is written, fails the waiting request")
    void whileItIsWritten() throws Exception {
        try (LocalCluster cluster = new LocalCluster(1)) {
            RaftNode node = leader(cluster, new State() {
                @Override
                public Optional<SnapshotWriter> snapshot() {
                    return hasApplied ? Optional.of(out -> hang()) : Optional.empty();
                }
            });

            assertAnsweredOnceClosed(node, node.snapshots().trigger());
        }
    }

    @Test
    @DisplayName("while it is captured, fails the waiting request")
    void whileItIsCaptured() throws Exception {
        try (LocalCluster cluster = new LocalCluster(1)) {
            RaftNode node = leader(cluster, new State() {
                @Override
                public Optional<SnapshotWriter> snapshot() {
                    if (hasApplied) {
                        hang();
                    }
                    return Optional.empty();
                }
            });

            assertAnsweredOnceClosed(node, node.snapshots().trigger());
        }
    }

    @Test
    @DisplayName("while it is exported, fails the waiting request")
    void whileItIsExported() throws Exception {
        try (LocalCluster cluster = new LocalCluster(1)) {
            RaftNode node = leader(cluster, new State() {
                @Override
                public Optional<SnapshotWriter> snapshot() {
                    return Optional.of(out -> out.write(1));
                }
            });
            LocalCluster.get(node.snapshots().trigger());

            assertAnsweredOnceClosed(node, node.snapshots().export(new OutputStream() {
                @Override
                public void write(int b) {
                    hang();
                }
            }));
        }
    }
}
