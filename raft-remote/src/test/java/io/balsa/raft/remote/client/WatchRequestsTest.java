package io.balsa.raft.remote.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.WatchBatch;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a client packs watches, against an endpoint on virtual time that holds each until the test changes its key. */
final class WatchRequestsTest implements Environment {

    private record Open(Map<Integer, Integer> itemOfKey, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {}

    private final ScriptedEndpoints batches = new ScriptedEndpoints(Behaviour.PROMPT);
    private final ClientCore client = new ClientCore(
            new ClientSettings(
                    "shop",
                    List.of(URI.create("http://endpoint.invalid:1")),
                    SECONDS.toNanos(30),
                    SECONDS.toNanos(3),
                    100_000,
                    32 << 20,
                    1000),
            this);
    private final Map<Long, Open> open = new LinkedHashMap<>();
    private boolean honoursReplacements = true;
    private int mostOpen;
    private int sent;
    private int requestCount;

    @Test
    void aBusyWatchResendsNoneOfTenThousandOthers() {
        watchAll(10_000);

        for (int i = 0; i < 1000; i++) {
            changeAndRenew(7);
        }

        assertThat(sent).isEqualTo(11_000);
        assertThat(mostOpen).isEqualTo(11);
    }

    @Test
    void changesOfRandomWatchesResendFewOthersInFewRequests() {
        watchAll(10_000);
        Random random = new Random(1);

        for (int i = 0; i < 1000; i++) {
            changeAndRenew(random.nextInt(10_000));
        }

        assertThat(sent - 10_000).isLessThan(15 * 1000);
        assertThat(mostOpen).isLessThanOrEqualTo(16);
    }

    @Test
    @Tag("long")
    void manyChangingWatchesAreRenewedInLargeRequests() {
        watchAll(10_000);

        for (int key = 0; key < 10_000; key++) {
            change(key);
            var _ = watch(key, 4);
            if (key % 20 == 19) {
                batches.pass(2);
            }
        }
        batches.pass(120);

        assertThat(requestCount - 10).isLessThanOrEqualTo(12);
        assertThat(sent - 10_000).isLessThan(11_000);
        assertThat(open.values().stream().flatMap(request -> request.itemOfKey.keySet().stream()))
                .hasSize(10_000)
                .doesNotHaveDuplicates();
    }

    @Test
    void fewWatchesAreRenewedAtOnceHoweverOftenTheyChange() {
        watchAll(1000);

        for (int key = 0; key < 100; key++) {
            change(key);
            var _ = watch(key, 4);
        }
        batches.pass(1);

        assertThat(sent).isEqualTo(1100);
    }

    @Test
    void requestsThatOutliveTheirReplacementAreAborted() {
        honoursReplacements = false;
        List<CompletableFuture<byte[]>> watches = new ArrayList<>();
        for (int key = 0; key < 50; key++) {
            watches.add(watch(key, 4));
            batches.pass(1);
        }

        watches.forEach(watch -> watch.cancel(false));
        batches.pass(1000);

        assertThat(open).isEmpty();
        assertThat(mostOpen).isLessThanOrEqualTo(16);
    }

    @Test
    void watchesBeyondTheRequestLimitPoll() {
        List<CompletableFuture<byte[]>> watches = new ArrayList<>();
        for (int key = 0; key < 4 * WatchRequests.MAX_REQUESTS + 1; key++) {
            watches.add(watch(key, 60_000));
        }

        batches.pass(10);

        assertThat(open).hasSize(WatchRequests.MAX_REQUESTS);
        assertThat(watches).filteredOn(CompletableFuture::isDone).hasSize(1);
    }

    private void watchAll(int count) {
        for (int key = 0; key < count; key++) {
            var _ = watch(key, 4);
        }
        batches.pass(1);
    }

    private CompletableFuture<byte[]> watch(int key, int queryBytes) {
        return client.awaitChange(
                0,
                ByteBuffer.allocate(queryBytes).putInt(key).array(),
                new byte[0],
                Duration.ofHours(1),
                Completion.ON_EXECUTOR);
    }

    /** Fails unless the endpoint holds a watch of the key, which must therefore have left without delay. */
    private void changeAndRenew(int key) {
        change(key);
        var _ = watch(key, 4);
        batches.pass(1);
    }

    private void change(int key) {
        Map.Entry<Long, Open> holder = open.entrySet().stream()
                .filter(entry -> entry.getValue().itemOfKey.containsKey(key))
                .findFirst()
                .orElseThrow();
        Open request = holder.getValue();
        request.onReplies.accept(List.of(Reply.of(request.itemOfKey.remove(key), Reply.Status.OK, "changed")));
        if (request.itemOfKey.isEmpty()) {
            end(holder.getKey(), Ending.Kind.COMPLETE);
        }
    }

    private void end(long id, Ending.Kind kind) {
        Open request = open.remove(id);
        if (request != null) {
            request.onEnd.accept(new Ending(kind, kind.name()));
        }
    }

    @Override
    public Runnable sendWatches(
            URI endpoint, byte[] bytes, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        WatchBatch watches = WatchBatch.decode(bytes);
        if (honoursReplacements) {
            watches.replaces().forEach(id -> end(id, Ending.Kind.COMPLETE));
        }
        Map<Integer, Integer> itemOfKey = new HashMap<>();
        for (Item item : watches.batch().items()) {
            itemOfKey.put(ByteBuffer.wrap(item.payload()).getInt(), itemOfKey.size());
        }
        requestCount++;
        sent += itemOfKey.size();
        open.put(watches.id(), new Open(itemOfKey, onReplies, onEnd));
        if (itemOfKey.isEmpty()) {
            end(watches.id(), Ending.Kind.COMPLETE);
        }
        mostOpen = Math.max(mostOpen, open.size());
        return () -> end(watches.id(), Ending.Kind.BROKEN);
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        return batches.send(endpoint, batch, timeoutNanos, onReplies, onEnd);
    }

    @Override
    public long nanoTime() {
        return batches.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        batches.schedule(delayNanos, task);
    }
}
