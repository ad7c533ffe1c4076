package io.balsa.raft.internal.shared.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("PollingWatchTest: The default awaitChange of a channel")
class PollingWatchTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final byte[] KNOWN = {1};

    private final AtomicInteger reads = new AtomicInteger();

    private CompletableFuture<byte[]> watch(Duration maxWait, IntFunction<CompletableFuture<byte[]>> replies) {
        ServiceChannel channel = new ServiceChannel() {
            @Override
            public CompletableFuture<Applied> propose(byte[] command) {
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
                assertThat(policy).isEqualTo(ReadPolicy.LINEARIZABLE);
                assertThat(query[0]++).isZero(); // it owns the array
                return replies.apply(reads.incrementAndGet());
            }
        };
        return channel.awaitChange(new byte[1], KNOWN, maxWait);
    }

    private static CompletableFuture<byte[]> reply(int value) {
        return CompletableFuture.completedFuture(new byte[] {(byte) value});
    }

    @Test
    @DisplayName("reads until the answer differs")
    void changes() {
        CompletableFuture<byte[]> result = watch(HOUR, read -> reply(read < 3 ? 1 : 2));

        assertThat(result).succeedsWithin(PATIENCE).isEqualTo(new byte[] {2});
        assertThat(reads).hasValue(3);
    }

    @Test
    @DisplayName("returns the unchanged answer after the longest wait")
    void expires() {
        long start = System.nanoTime();

        CompletableFuture<byte[]> result = watch(Duration.ofMillis(150), read -> reply(1));

        assertThat(result).succeedsWithin(PATIENCE).isEqualTo(KNOWN);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(150));
    }

    @Test
    @DisplayName("fails with a later read")
    void fails() {
        RuntimeException failure = new IllegalStateException();

        CompletableFuture<byte[]> result =
                watch(HOUR, read -> read == 1 ? reply(1) : CompletableFuture.failedFuture(failure));

        assertThat(result.handle((answer, cause) -> cause))
                .succeedsWithin(PATIENCE)
                .isSameAs(failure);
    }

    @Test
    @DisplayName("passes a cancellation to its read")
    void cancelled() {
        CompletableFuture<byte[]> second = new CompletableFuture<>();
        CompletableFuture<byte[]> result = watch(HOUR, read -> read == 1 ? reply(1) : second);
        await().until(() -> reads.get() == 2);

        result.cancel(false);

        await().until(second::isCancelled);
    }

    @Test
    @DisplayName("rejects a wait outside its range before it reads")
    void range() {
        for (Duration wait : List.of(Duration.ofNanos(-1), HOUR.plusNanos(1), Duration.ofSeconds(Long.MAX_VALUE))) {
            assertThatIllegalArgumentException().isThrownBy(() -> watch(wait, read -> reply(1)));
        }

        assertThat(reads).hasValue(0);
    }
}
