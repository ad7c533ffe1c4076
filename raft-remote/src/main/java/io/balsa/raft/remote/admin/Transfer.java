package io.balsa.raft.remote.admin;

import io.balsa.raft.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * One request whose response may take any time, as long as it does not stall. It runs on a thread of its own, because
 * {@link HttpClient#sendAsync} needs the common pool, which the application may keep busy.
 */
final class Transfer {

    private static final long PROGRESS_MILLIS = 100;

    /** The body is empty if it went to a file. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Reply(HttpResponse<?> response, byte[] body) {}

    private final HttpClient http;
    private final HttpRequest request;
    private final Function<HttpResponse<?>, Optional<Path>> destination;
    private final AtomicLong received = new AtomicLong();
    private volatile long total;

    /** @param destination the existing file for this response's body; empty to keep the body in memory */
    Transfer(HttpClient http, HttpRequest request, Function<HttpResponse<?>, Optional<Path>> destination) {
        this.http = http;
        this.request = request;
        this.destination = destination;
    }

    /** Reports progress on the calling thread. */
    Reply run(Duration longestStall, AdminClient.Progress progress) throws IOException {
        FutureTask<Reply> task = new FutureTask<>(this::receive);
        Thread.ofPlatform().name("balsa-admin-transfer").daemon().start(task);
        try {
            long seenBytes = 0;
            long seenNanos = System.nanoTime();
            while (System.nanoTime() - seenNanos < longestStall.toNanos()) {
                try {
                    return task.get(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    if (received.get() > seenBytes) {
                        seenBytes = received.get();
                        seenNanos = System.nanoTime();
                        progress.transferred(seenBytes, total);
                    }
                }
            }
            throw new IOException("no data for " + longestStall.toMillis() + " ms");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case Error error -> throw error;
                case null, default -> throw new IOException(e.getCause());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpCallException(Outcome.NOT_APPLIED, "the request was interrupted");
        } finally {
            task.cancel(true);
        }
    }

    private Reply receive() throws IOException, InterruptedException {
        HttpResponse<InputStream> response = http.send(request, BodyHandlers.ofInputStream());
        try (InputStream in = response.body()) {
            total = response.headers().firstValueAsLong("Content-Length").orElse(0);
            Optional<Path> file = destination.apply(response);
            // One allocation, so that a body beyond the heap fails here and not in the client's own threads.
            ByteArrayOutputStream memory = new ByteArrayOutputStream(file.isPresent() ? 0 : Math.toIntExact(total));
            try (OutputStream out =
                    file.isPresent() ? Files.newOutputStream(file.get(), StandardOpenOption.WRITE) : memory) {
                byte[] buffer = new byte[1 << 16];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    out.write(buffer, 0, count);
                    received.addAndGet(count);
                }
            }
            return new Reply(response, memory.toByteArray());
        }
    }
}
