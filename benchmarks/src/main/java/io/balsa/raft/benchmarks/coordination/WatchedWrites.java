package io.balsa.raft.benchmarks.coordination;

import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.load.Values;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Writes a set of keys in turn, while a second client keeps as many watches open.
 *
 * <p>Watches that cost nothing because they do nothing must not count. The load therefore starts when every watch has answered, and
 * fails unless every watch is still open at the end and has its key's last value.
 */
final class WatchedWrites implements Load {

    private static final long POLL_MILLIS = 1;

    private final Coordinator writer;
    private final Coordinator watcher;
    private final List<String> written;
    private final List<String> unwritten;
    private final List<String> watched;
    private final Load writes;
    private final List<CompletableFuture<Void>> watches = new ArrayList<>();
    private final AtomicLongArray seenRevisions;
    private final AtomicLongArray seenNanos;
    private final LongAdder answers = new LongAdder();
    private long writeCount; // belongs to the load's thread
    private double answersPerSecond;
    private double catchUpMillis;

    WatchedWrites(Connection ofWriter, Connection ofWatcher, int concurrency, int keys, Watches kind) {
        // Without a thread handoff per write, which would slow the baseline and so hide part of the watches' cost.
        writer = ofWriter.open(Coordinator.builder().callbackExecutor(Runnable::run));
        watcher = ofWatcher.open(Coordinator.builder());
        written = keys("written/", keys);
        unwritten = keys("unwritten/", keys);
        watched = switch (kind) {
            case NO_WATCHES -> List.of();
            case UNCHANGED_WATCHES -> unwritten;
            case CHANGING_WATCHES -> written;
        };
        seenRevisions = new AtomicLongArray(watched.size());
        seenNanos = new AtomicLongArray(watched.size());
        writes = LoadKind.ASYNC.create(concurrency, this::writeNext);
    }

    /** No key is a prefix of another. */
    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i + "/").toList();
    }

    private CompletableFuture<?> writeNext() {
        long number = writeCount++;
        return writer.put(written.get((int) (number % written.size())), Values.numbered(number));
    }

    @Override
    public void start() {
        // The state is the same with and without watches.
        for (List<String> keys : List.of(written, unwritten)) {
            if (Futures.await(writer.get(keys.get(keys.size() - 1))).isEmpty()) {
                Futures.forEach(keys.size(), i -> writer.put(keys.get(i), Values.numbered(0)));
            }
        }
        Futures.forEach(watched.size(), this::openWatch);
        writes.start();
    }

    /** Completes with the watch's first answer. */
    private CompletableFuture<?> openWatch(int number) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        CompletableFuture<Void> watch = watcher.watch(watched.get(number), keys -> {
            seenNanos.set(number, System.nanoTime());
            seenRevisions.set(number, keys.get(0).revision());
            answers.increment();
            answered.complete(true);
        });
        watches.add(watch);
        return CompletableFuture.anyOf(answered, watch);
    }

    @Override
    public void begin() {
        answers.reset();
        writes.begin();
    }

    @Override
    public LoadResult end() {
        LoadResult result = writes.end();
        answersPerSecond = answers.doubleValue() / result.seconds();
        return result;
    }

    @Override
    public void stop() throws InterruptedException {
        try (writer;
                watcher) {
            writes.stop();
            awaitLastValues();
        }
    }

    private void awaitLastValues() throws InterruptedException {
        long stoppedNanos = System.nanoTime();
        AtomicLongArray revisions = new AtomicLongArray(watched.size());
        Futures.forEach(
                watched.size(),
                i -> writer.get(watched.get(i))
                        .thenAccept(key ->
                                revisions.set(i, key.map(KeyValue::revision).orElseThrow())));
        for (int i = 0; i < watched.size(); i++) {
            checkOpen(i);
            while (seenRevisions.get(i) != revisions.get(i)) {
                if (System.nanoTime() - stoppedNanos > TimeUnit.SECONDS.toNanos(Futures.TIMEOUT_SECONDS)) {
                    throw new AssertionError("the watch of " + watched.get(i) + " missed the last write");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                checkOpen(i);
            }
            catchUpMillis = Math.max(catchUpMillis, (seenNanos.get(i) - stoppedNanos) / 1e6);
        }
    }

    private void checkOpen(int number) {
        if (watches.get(number).isDone()) {
            Futures.await(watches.get(number));
            throw new IllegalStateException("the watch of " + watched.get(number) + " ended");
        }
    }

    Watches.Result result() {
        return new Watches.Result(answersPerSecond, catchUpMillis);
    }
}
