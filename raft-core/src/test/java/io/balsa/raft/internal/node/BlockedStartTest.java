package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeStoppedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("BlockedStartTest: A close during a blocked start")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BlockedStartTest {

    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final CompletableFuture<Void> transportClosed = new CompletableFuture<>();
    private SteppedNode node;

    @AfterEach
    void unblock() {
        gate.complete(null);
    }

    @Test
    void returnsAfterItsTimeoutAndLeavesTheRestToTheStart() {
        CompletableFuture<Void> started = startBlocked(Duration.ofMillis(10));

        node.close();

        assertThat(node.node.terminated()).isNotDone();
        gate.complete(null);
        assertThatThrownBy(started::join).hasCauseInstanceOf(NodeStoppedException.class);
        assertThat(transportClosed).isCompleted();
        assertThat(node.node.terminated()).isCompleted();
    }

    @Test
    void waitsForAStartThatEndsInTime() throws InterruptedException {
        CompletableFuture<Void> started = startBlocked(Duration.ofMinutes(1));
        Thread closer = new Thread(node::close);
        closer.start();
        await().until(() -> closer.getState() == Thread.State.TIMED_WAITING);

        gate.complete(null);

        closer.join();
        assertThat(transportClosed).isCompleted();
        assertThat(started).succeedsWithin(Duration.ofSeconds(10));
    }

    private CompletableFuture<Void> startBlocked(Duration closeTimeout) {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        node = new SteppedNode(
                1, SteppedNode.config().closeTimeout(closeTimeout).build());
        node.transport.onClose = () -> transportClosed.complete(null);
        node.transport.onStart = () -> {
            blocked.complete(null);
            gate.join();
        };
        CompletableFuture<Void> started =
                CompletableFuture.runAsync(node.node::start, task -> new Thread(task).start());
        blocked.join();
        return started;
    }
}
