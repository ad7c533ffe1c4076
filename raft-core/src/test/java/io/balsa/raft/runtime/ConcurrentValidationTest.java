package io.balsa.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Threads that propose more bytes than a node validates at once take turns. */
@Timeout(60)
final class ConcurrentValidationTest {

    private static final int LARGE_BYTES = 3 << 20;

    private final AtomicInteger validations = new AtomicInteger();
    private final Semaphore mayEnd = new Semaphore(0);

    private final LocalNetwork network = new LocalNetwork(1);

    private final RaftNode node = RaftNode.builder()
            .cluster("c")
            .id(1)
            .member(1, "n1")
            .stateMachine(command -> new byte[0])
            .validator(command -> {
                if (command.remaining() == LARGE_BYTES) {
                    validations.incrementAndGet();
                    mayEnd.acquireUninterruptibly();
                }
            })
            .storage(new MemoryStorage())
            .transport(network.transport())
            .config(RaftConfig.builder()
                    .maxCommandBytes(4 << 20)
                    .maxPendingBytes(4 << 20)
                    .silenceThreshold(Duration.ofMinutes(1))
                    .build())
            .build();

    @AfterEach
    void close() {
        mayEnd.release(2);
        node.close();
        network.close();
    }

    @Test
    void aCommandThatDoesNotFitBesideOneInValidationWaitsAndThenSucceeds() throws Exception {
        node.start();
        node.awaitLeader().get();
        var first = proposeUntilItWaits();
        var second = proposeUntilItWaits();

        node.propose(new byte[100_000]).get();
        assertThat(validations).hasValue(1);
        mayEnd.release();
        long firstIndex = first.get().get().index();
        await().until(() -> validations.get() == 2 && node.metrics().queues().commandBytes() == 0);
        mayEnd.release();

        assertThat(second.get().get().index()).isGreaterThan(firstIndex);
    }

    private FutureTask<CompletableFuture<Applied>> proposeUntilItWaits() {
        var proposal = new FutureTask<>(() -> node.propose(new byte[LARGE_BYTES]));
        Thread thread = new Thread(proposal);
        thread.start();
        await().until(() -> thread.getState().compareTo(Thread.State.WAITING) >= 0 && validations.get() > 0);
        return proposal;
    }
}
