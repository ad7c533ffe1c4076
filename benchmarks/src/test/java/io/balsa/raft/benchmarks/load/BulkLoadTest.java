package io.balsa.raft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class BulkLoadTest {

    private static final CompletableFuture<?> SERVED = CompletableFuture.completedFuture("");
    private static final CompletableFuture<?> REFUSED = CompletableFuture.failedFuture(new IllegalStateException());

    @Test
    void aRefusedCommandIsNoCommit() throws InterruptedException {
        BulkLoad load = BulkLoad.run(100, Duration.ofMinutes(1), () -> REFUSED, () -> SERVED);

        assertThat(load.failedCommands()).isEqualTo(100);
        assertThat(load.commitsPerSecond()).isZero();
    }

    @Test
    void aRefusedReadLastsUntilARetrySucceedsEvenBeyondTheLimit() throws InterruptedException {
        AtomicInteger reads = new AtomicInteger();

        BulkLoad load = BulkLoad.run(
                1, Duration.ZERO, CompletableFuture::new, () -> reads.incrementAndGet() <= 3 ? REFUSED : SERVED);

        assertThat(reads).hasValue(4);
        assertThat(load.slowestReadMillis()).as("three pauses").isGreaterThanOrEqualTo(60);
    }
}
