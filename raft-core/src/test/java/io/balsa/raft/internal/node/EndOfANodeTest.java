package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.PATIENCE;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.fixtures.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real threads: what holds when {@link RaftNode#terminated} says that a node has stopped by a failure. */
@DisplayName("EndOfANodeTest: A failed node completes terminated()")
@Timeout(120)
class EndOfANodeTest {

    private final CountDownLatch release = new CountDownLatch(1);
    private final CountDownLatch blocked = new CountDownLatch(1);

    @AfterEach
    void release() {
        release.countDown();
    }

    private static RaftNode started(LocalCluster cluster, Duration closeTimeout, StateMachine stateMachine) {
        RaftNode node = cluster.builder(1, stateMachine)
                .config(RaftConfig.builder()
                        .electionTimeout(Timeouts.ABOVE_PAUSES)
                        .heartbeatInterval(Duration.ofMillis(50))
                        .closeTimeout(closeTimeout)
                        .build())
                .build();
        node.start();
        await().until(() -> node.status().isLeader());
        return node;
    }

    @Test
    @DisplayName("after all pending requests have completed and all other threads have ended")
    void afterAllHaveEnded() throws Exception {
        try (LocalCluster cluster = new LocalCluster(1)) {
            RaftNode node = started(cluster, Duration.ofSeconds(20), command -> {
                throw new InternalError("a fault of the application");
            });
            List<String> left = new CopyOnWriteArrayList<>();
            List<CompletableFuture<?>> asked = new CopyOnWriteArrayList<>();
            List<CompletableFuture<?>> open = new CopyOnWriteArrayList<>();
            CompletableFuture<?> told = node.terminated().handle((nothing, failure) -> {
                left.addAll(Threads.named("raft-1"));
                asked.stream().filter(future -> !future.isDone()).forEach(open::add);
                return failure;
            });

            asked.add(node.read(ReadPolicy.LOCAL, () -> "x"));
            asked.add(node.propose(bytes("x")));

            assertThat(told.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)).isNotNull();
            assertThat(left).containsExactly("raft-1-apply");
            assertThat(open).isEmpty();
            node.close();
        }
    }

    @Test
    @DisplayName("after a timeout, even if one of its threads hangs")
    void thoughOneHangs() throws Exception {
        try (LocalCluster cluster = new LocalCluster(1)) {
            RaftNode node = started(cluster, Duration.ofMillis(200), new StateMachine() {
                private boolean hasApplied;

                @Override
                public byte[] apply(Command command) {
                    if (command.data().length > 1) {
                        throw new InternalError("a fault of the application");
                    }
                    hasApplied = true;
                    return command.data();
                }

                @Override
                public Optional<SnapshotWriter> snapshot() {
                    return hasApplied ? Optional.of(out -> hang()) : Optional.empty();
                }
            });
            LocalCluster.get(node.propose(bytes("x")));
            CompletableFuture<?> snapshot = node.snapshots().trigger();
            assertThat(blocked.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                    .isTrue();

            var _ = node.propose(bytes("fault"));
            Throwable cause = node.terminated()
                    .handle((nothing, failure) -> failure)
                    .get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);

            assertThat(cause).hasMessage("a fault of the application");
            node.close();
            assertThat(snapshot).isCompletedExceptionally();
            assertThat(node.terminated()).isCompletedExceptionally();
        }
    }

    private void hang() {
        blocked.countDown();
        Threads.hangUntil(release);
    }
}
