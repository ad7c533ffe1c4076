package io.balsa.raft.internal.shared.support;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Waits for a changed answer by repeating a read, for nodes and channels that cannot park one. Thread-safe. */
public final class PollingWatch {

    private static final Duration MAX_WAIT = Duration.ofHours(1);
    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private final Function<byte[], CompletableFuture<byte[]>> read;
    private final byte[] query;
    private final byte[] known;
    private final long deadlineNanos;
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private volatile CompletableFuture<byte[]> current;

    private PollingWatch(
            Function<byte[], CompletableFuture<byte[]>> read, byte[] query, byte[] known, Duration maxWait) {
        this.read = read;
        this.query = Objects.requireNonNull(query, "query");
        this.known = Objects.requireNonNull(known, "known");
        deadlineNanos = System.nanoTime() + checkedNanos(maxWait);
        current = read.apply(query.clone());
    }

    /** Implements {@code awaitChange} with this linearizable read, which takes ownership of its query. */
    public static CompletableFuture<byte[]> start(
            Function<byte[], CompletableFuture<byte[]>> read, byte[] query, byte[] known, Duration maxWait) {
        PollingWatch watch = new PollingWatch(read, query, known, maxWait);
        var _ = watch.result.handle((_, _) -> watch.current.cancel(false));
        watch.awaitCurrent();
        return watch.result;
    }

    /** The {@code maxWait} of any watch, in nanoseconds. Throws if it is out of range. */
    public static long checkedNanos(Duration maxWait) {
        if (maxWait.isNegative() || maxWait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException("maxWait is " + maxWait + " but must be from zero to one hour");
        }
        return maxWait.toNanos();
    }

    private void awaitCurrent() {
        var _ = current.whenComplete((answer, failure) -> {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (leftNanos <= 0 || !Arrays.equals(answer, known)) {
                result.complete(answer);
            } else {
                var unusedToo = SharedThreads.after(Duration.ofNanos(Math.min(leftNanos, INTERVAL_NANOS)))
                        .thenRun(this::readAgain);
            }
        });
    }

    private void readAgain() {
        if (result.isDone()) {
            return;
        }
        try {
            current = read.apply(query.clone());
            awaitCurrent();
        } catch (Throwable e) { // the future must complete
            result.completeExceptionally(e);
        }
        if (result.isDone()) { // a concurrent cancellation may have seen the previous read
            current.cancel(false);
        }
    }
}
