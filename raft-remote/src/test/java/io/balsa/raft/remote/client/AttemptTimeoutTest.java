package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How long a batch asks its endpoint to wait, in milliseconds. */
class AttemptTimeoutTest {

    private static final int NEVER = Integer.MAX_VALUE;
    private static final Item COMMAND = Item.session(7, new byte[1]);
    private static final Item READ = new Item(Item.Kind.LINEARIZABLE_READ, 7, 0, new byte[1]);

    @Test
    void theWaitDoublesUpToAThirdOfTheTimeoutWhileCommandsGetNoResult() {
        Endpoint endpoint = new Endpoint(3000, 30_000);

        assertThat(Stream.generate(() -> endpoint.waitFor(COMMAND, NEVER)).limit(4))
                .containsExactly(3000, 6000, 10_000, 10_000);
    }

    @Test
    void theWaitStaysWithinTheProtocolsLimit() {
        Endpoint endpoint = new Endpoint(40_000, 600_000);

        endpoint.waitFor(COMMAND, NEVER);

        assertThat(endpoint.waitFor(COMMAND, NEVER)).isEqualTo(Batch.MAX_WAIT_MILLIS);
    }

    @Test
    void aShortTimeoutDoesNotShortenTheWait() {
        Endpoint endpoint = new Endpoint(3000, 4000);

        endpoint.waitFor(COMMAND, NEVER);

        assertThat(endpoint.waitFor(COMMAND, NEVER)).isEqualTo(3000);
    }

    @Test
    void onlyAPromptResultRestoresTheWait() {
        Endpoint endpoint = new Endpoint(3000, 30_000);

        assertThat(Stream.of(NEVER, 4000, 10, 10).map(latency -> endpoint.waitFor(COMMAND, latency)))
                .containsExactly(3000, 6000, 6000, 3000);
    }

    @Test
    void batchesOfReadsAndOtherGroupsKeepTheConfiguredWait() {
        Endpoint endpoint = new Endpoint(3000, 30_000);

        endpoint.waitFor(COMMAND, NEVER);

        assertThat(endpoint.waitFor(READ, 10)).isEqualTo(3000);
        assertThat(endpoint.waitFor(Item.session(8, new byte[1]), 10)).isEqualTo(3000);
        assertThat(endpoint.waitFor(COMMAND, 10)).isEqualTo(6000);
    }

    private static final class Endpoint implements Environment {
        private final List<Integer> waits = new ArrayList<>();
        private final Delivery delivery;
        private long nowNanos;
        private int latencyMillis;

        Endpoint(int attemptMillis, int timeoutMillis) {
            List<URI> seeds = List.of(URI.create("http://endpoint.invalid:1"));
            long attemptNanos = TimeUnit.MILLISECONDS.toNanos(attemptMillis);
            long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            ClientSettings settings = new ClientSettings("shop", seeds, timeoutNanos, attemptNanos, 10, 1000, 1000);
            delivery = new Delivery(settings, this, (replies, task) -> task.run(), new Directory(seeds));
        }

        int waitFor(Item item, int latency) {
            latencyMillis = latency;
            CompletableFuture<byte[]> result = new CompletableFuture<>();
            delivery.submit(item, Long.MAX_VALUE, result, result::complete, result::completeExceptionally);
            delivery.flush();
            assertThat(result).isDone();
            return waits.get(waits.size() - 1);
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            throw new AssertionError("a delivery has no timers");
        }

        @Override
        public Runnable send(
                URI endpoint,
                byte[] batch,
                long timeoutNanos,
                Consumer<List<Reply>> onReplies,
                Consumer<Ending> onEnd) {
            int waitMillis = Batch.decode(batch).waitMillis();
            assertThat(timeoutNanos).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(waitMillis));
            waits.add(waitMillis);
            nowNanos += TimeUnit.MILLISECONDS.toNanos(Math.min(latencyMillis, waitMillis));
            if (latencyMillis < waitMillis) {
                onReplies.accept(List.of(Reply.of(0, Reply.Status.OK, "")));
            }
            onEnd.accept(Ending.COMPLETE);
            return () -> {};
        }
    }
}
