package io.balsa.raft.runtime.state;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HelperThreadsTest {

    @AutoClose("shutdownNow")
    private final ForkJoinPool pool = new ForkJoinPool(2);

    @Test
    void aCommandThatRunsAsAPoolsTaskDoesNotWaitForItself() throws Exception {
        var isIdle = CompletableFuture.supplyAsync(
                () -> HelperThreads.awaitWorkers(new IllegalStateException(), pool, () -> 0), pool);

        assertThat(isIdle.get(30, SECONDS)).isTrue();
    }
}
