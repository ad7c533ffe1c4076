package io.balsa.raft.coordination;

import io.balsa.raft.ProposalRefusedException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Limits the requests that a coordinator has in its channel, and starts the others in order. Renewals bypass it, so a burst of
 * requests neither queues ahead of them nor fills the channel until it refuses them. Thread-safe.
 */
final class Window {

    static final int MAX_REQUESTS = 512;
    static final int MAX_BYTES = 1 << 20;

    private final Environment environment;
    private final int leastLimit;
    private final Serial serial = new Serial();
    private volatile boolean closed;

    // Used only by tasks of the serial executor:
    private final Set<Request<?>> waiting = new LinkedHashSet<>(); // bounded by Connection.MAX_PENDING
    private int limit;
    private int startedCount;
    private int startedBytes;

    Window(Environment environment, int leastLimit) {
        this.leastLimit = leastLimit;
        limit = leastLimit;
        this.environment = environment;
    }

    /**
     * Starts an exchange once the window has capacity for it. Cancelling the result withdraws the exchange.
     *
     * @param exchange is given what remains of the timeout
     */
    <T> CompletableFuture<T> submit(int bytes, long timeoutNanos, LongFunction<CompletableFuture<T>> exchange) {
        Request<T> request = new Request<>(bytes, timeoutNanos, exchange);
        serial.execute(() -> enqueue(request));
        return request.result;
    }

    /** Widens the window while a backlog gets small answers. The next backlog may get large ones, so it starts narrow again. */
    void onAnswer(boolean isLarge) {
        serial.execute(() -> limit = isLarge || waiting.isEmpty() ? leastLimit : Math.min(limit + 1, MAX_REQUESTS));
    }

    /** Starts nothing more. Otherwise each request that closing cancels would make room for the next. */
    void close() {
        closed = true;
    }

    private void enqueue(Request<?> request) {
        waiting.add(request);
        startWaiting();
        if (waiting.contains(request) && request.timeoutNanos != Exchange.FOREVER) {
            request.timer = environment.schedule(request.remainingNanos(), () -> serial.execute(() -> expire(request)));
        }
        Futures.whenDone(request.result, (_, _) -> serial.execute(() -> remove(request)));
    }

    private void startWaiting() {
        while (!closed && !waiting.isEmpty() && startedCount < limit && startedBytes < MAX_BYTES) {
            Request<?> first = waiting.iterator().next();
            waiting.remove(first);
            startedCount++;
            startedBytes += first.bytes;
            first.start();
        }
    }

    private void expire(Request<?> request) {
        if (waiting.contains(request)) {
            request.refuse();
        }
    }

    private void remove(Request<?> request) {
        request.timer.cancel();
        if (!waiting.remove(request)) {
            startedCount--;
            startedBytes -= request.bytes;
            startWaiting();
        }
    }

    private final class Request<T> {

        final int bytes;
        final long timeoutNanos;
        final LongFunction<CompletableFuture<T>> exchange;
        final long submittedNanos = environment.nanoTime();
        final CompletableFuture<T> result = new CompletableFuture<>();
        Environment.Timer timer = Environment.Timer.NONE;

        Request(int bytes, long timeoutNanos, LongFunction<CompletableFuture<T>> exchange) {
            this.bytes = bytes;
            this.timeoutNanos = timeoutNanos;
            this.exchange = exchange;
        }

        long remainingNanos() {
            return timeoutNanos - (environment.nanoTime() - submittedNanos);
        }

        void start() {
            long remainingNanos = remainingNanos();
            if (remainingNanos <= 0) {
                refuse();
            } else if (!result.isDone()) {
                CompletableFuture<T> started = exchange.apply(remainingNanos);
                Futures.cancelAfter(result, started);
                Futures.whenDone(started, (value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        }

        void refuse() {
            result.completeExceptionally(new ProposalRefusedException(
                    ProposalRefusedException.Reason.TIMED_OUT,
                    "the request waited behind this coordinator's earlier ones until its timeout, and was not sent"));
        }
    }
}
