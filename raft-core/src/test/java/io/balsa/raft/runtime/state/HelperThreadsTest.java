package io.balsa.raft.runtime.state;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HelperThreadsTest {

    @AutoClose("shutdownNow")
    private final ForkJoinPool pool = new ForkJoinPool(2);

    @Test
    void aCommandThatRunsAsAPoolsTaskDoesNotWaitForItself() throws Exception {
        var busyPool = CompletableFuture.supplyAsync(
                () -> HelperThreads.awaitWorkers(new IllegalStateException(), /* isBuilt= */ false, pool, () -> 0),
                pool);

        assertThat(busyPool.get(30, SECONDS)).isEmpty();
    }

    @Test
    void aBuiltCommandDoesNotWaitForTheStreamAroundIt() throws Exception {
        var busyPools = pool.submit(() -> Stream.of(1, 2)
                .parallel()
                .map(shard ->
                        HelperThreads.awaitWorkers(new IllegalStateException(), /* isBuilt= */ true, pool, () -> 0))
                .toList());

        assertThat(busyPools.get(30, SECONDS)).containsOnly(Optional.empty());
    }

    @Test
    void aFailedStreamIsAwaitedAgainOnceItsPoolHasBeenIdle() throws InterruptedException {
        ChangeThreads threads = new ChangeThreads();
        Throwable failure =
                ForkJoinTask.adapt(() -> new IllegalStateException()).invoke();

        for (int command = 0; command < 2; command++) {
            await().until(ForkJoinPool.commonPool()::isQuiescent);
            threads.open();
            AtomicBoolean mayEnd = new AtomicBoolean();
            CountDownLatch started = new CountDownLatch(1);
            ForkJoinPool.commonPool().execute(() -> {
                started.countDown();
                while (!mayEnd.get()) {
                    LockSupport.parkNanos(1_000_000);
                }
            });
            started.await();
            long startNanos = System.nanoTime();
            try {
                threads.awaitWorkers(failure, /* isBuilt= */ false, /* changeHasWritten= */ false);
            } finally {
                mayEnd.set(true);
                threads.close();
            }

            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        }
    }
}
