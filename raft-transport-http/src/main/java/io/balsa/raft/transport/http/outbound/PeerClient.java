package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.http.support.JdkThreads;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A JDK HTTP client and its open requests. Each request blocks one of the transport's threads, because
 * {@link HttpClient#sendAsync} completes its futures in the common pool, which the application may keep busy.
 *
 * <p>Thread-safe; no method waits for a request.
 */
final class PeerClient {

    /** Bounds the threads that a hanging name service can occupy. */
    private static final int MAX_REQUESTS = 1024;

    private final List<Thread> selectors;
    private final Executor threads;
    private final Set<CompletableFuture<?>> requests = ConcurrentHashMap.newKeySet();
    private volatile @Nullable HttpClient client; // null once it has stopped
    private volatile @Nullable LinkageError fatalError;
    private volatile boolean retired;
    private volatile boolean closed;

    PeerClient(HttpClient.Builder settings, Executor threads) {
        JdkThreads.Started<HttpClient> started = JdkThreads.startedBy(settings::build);
        this.client = started.value();
        this.selectors = started.threads();
        this.threads = threads;
    }

    HttpClient jdkClient() {
        HttpClient running = client;
        if (running == null) {
            throw new RejectedExecutionException("the client is closed");
        }
        return running;
    }

    /** Starts a request; cancelling the result ends the exchange. Every failure is reported through the result. */
    CompletableFuture<HttpResponse<Void>> send(Supplier<HttpRequest> request) {
        CompletableFuture<HttpResponse<Void>> response = new CompletableFuture<>();
        FutureTask<?> task = new FutureTask<>(() -> exchange(request, response), response);
        var _ = response.whenComplete((_, _) -> {
            if (response.isCancelled()) {
                task.cancel(true);
            }
        });
        try {
            requests.add(response);
            if (closed || requests.size() > MAX_REQUESTS) {
                throw new RejectedExecutionException(closed ? "the client is closed" : "too many open requests");
            }
            threads.execute(() -> {
                task.run();
                onFinished(response);
            });
        } catch (RuntimeException | Error e) {
            response.completeExceptionally(e);
            onFinished(response);
        }
        return response;
    }

    private void exchange(Supplier<HttpRequest> request, CompletableFuture<HttpResponse<Void>> response) {
        try {
            response.complete(jdkClient().send(request.get(), BodyHandlers.discarding()));
        } catch (IOException e) {
            fail(response, Objects.requireNonNullElse(e.getCause(), e)); // send() wraps the original
        } catch (InterruptedException | RuntimeException | Error e) {
            fail(response, e);
        }
    }

    private void fail(CompletableFuture<?> response, Throwable cause) {
        if (cause instanceof LinkageError error) {
            fatalError = error; // a class whose initializer ran out of memory never loads again
        }
        response.completeExceptionally(cause);
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private void onFinished(CompletableFuture<?> response) {
        requests.remove(response);
        stopIfUnused();
    }

    /** Why no request can succeed any more; empty if the client works, or was retired. */
    Optional<String> failure() {
        Optional<String> failure = JdkThreads.failureOf(selectors)
                .or(() -> Optional.ofNullable(fatalError).map(error -> "the JDK's HTTP client failed with " + error));
        return retired ? Optional.empty() : failure;
    }

    /** Lets the client stop after its last request. */
    void retire() {
        retired = true;
        stopIfUnused();
    }

    /** Cancels all requests and lets the client stop. */
    void close() {
        closed = true;
        requests.forEach(request -> request.cancel(true));
        retire();
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * The JDK's cleaner keeps a client's connections for as long as the client is reachable, and a stream's connection leads back to this
     * object. Keeping a stopped client would therefore keep the transport, its node and their class loader for good.
     */
    private void stopIfUnused() {
        HttpClient running = client;
        if (running != null && retired && requests.isEmpty()) {
            closed = true;
            client = null;
            running.shutdownNow(); // close() would wait for the streams, which never end
        }
    }
}
