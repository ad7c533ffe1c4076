package io.balsa.raft.transport.http.inbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Hello;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Serves streams in the application's server without taking its last thread (ADR 150). Thread-safe.
 *
 * <p>One of the transport's own threads reads each stream. The application's thread waits for the stream to end, because a filter may close
 * the exchange once the handler returns. If the executor cannot run another task meanwhile, the thread returns anyway, and the reader
 * closes the exchange later.
 */
public final class MountedStreamHandler implements HttpHandler {

    private final NodeId self;
    private final HttpHandler streams;
    private final Executor ownThreads;
    private final Duration maxProbeDelay;
    private final AtomicBoolean warned = new AtomicBoolean();

    /** The executor has no spare thread if a task waits for longer than {@code maxProbeDelay}. */
    public MountedStreamHandler(NodeId self, HttpHandler streams, Executor ownThreads, Duration maxProbeDelay) {
        this.self = self;
        this.streams = streams;
        this.ownThreads = ownThreads;
        this.maxProbeDelay = maxProbeDelay;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        Reader reader = new Reader(exchange);
        ownThreads.execute(reader);
        try {
            if (holdsLastThread(exchange, reader.harmlessToWait) && reader.detach()) {
                warnOnce();
                return;
            }
            reader.ended.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server's thread was interrupted");
        }
        throw new IOException("the stream has ended"); // makes the server close the connection
    }

    private boolean holdsLastThread(HttpExchange exchange, CountDownLatch harmlessToWait) throws InterruptedException {
        Optional<Executor> executor = ApplicationExecutor.of(exchange);
        if (executor.isEmpty()) {
            return false;
        }
        // An executor without a free thread may block the thread that submits a task, or run the task on it.
        ownThreads.execute(() -> probe(executor.get(), harmlessToWait));
        return !harmlessToWait.await(maxProbeDelay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void probe(Executor executor, CountDownLatch ranOnSpareThread) {
        Thread submitter = Thread.currentThread();
        try {
            executor.execute(() -> {
                if (!Thread.currentThread().equals(submitter)) {
                    ranOnSpareThread.countDown();
                }
            });
        } catch (RuntimeException e) { // the latch stays closed, as if the task were still waiting
            LOG.debug("node={} the HTTP server's executor rejected a task", self.value(), e);
        }
    }

    private void warnOnce() {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "node={} the HTTP server's executor had no free thread for {} ms, so a peer's stream continues after its handler has returned; give the executor five threads per peer more than the application needs",
                    self.value(),
                    maxProbeDelay.toMillis());
        }
    }

    /** Reads one stream. */
    private final class Reader implements Runnable {

        /** Opens when the executor has shown a spare thread, or the stream has ended. */
        final CountDownLatch harmlessToWait = new CountDownLatch(1);

        final CountDownLatch ended = new CountDownLatch(1);

        private final HttpExchange exchange;
        private final AtomicBoolean attached = new AtomicBoolean(true);

        Reader(HttpExchange exchange) {
            this.exchange = exchange;
        }

        /** Leaves the exchange to the reader, unless that has already finished. */
        boolean detach() {
            return attached.getAndSet(false);
        }

        @Override
        public void run() {
            try {
                streams.handle(exchange);
            } catch (IOException | RuntimeException e) { // every stream ends with an exception
                LOG.trace("node={} a stream has ended", self.value(), e);
            } finally {
                if (!attached.getAndSet(false)) {
                    abort();
                }
                ended.countDown();
                harmlessToWait.countDown();
            }
        }

        /**
         * Closes the connection as an exception from the handler would. After a plain {@link HttpExchange#close}, the JDK's server
         * would keep the connection in its tables, and count it toward {@code jdk.httpserver.maxConnections}, until it stops. It
         * forgets the connection when a chunked response is closed, even one that could not be written.
         */
        private void abort() {
            Thread.currentThread().interrupt(); // the next I/O closes the socket, instead of waiting for the peer
            try (exchange) {
                exchange.getResponseHeaders().set("Connection", "close");
                try {
                    exchange.sendResponseHeaders(Hello.UNAVAILABLE, 0);
                } finally {
                    exchange.getResponseBody().close();
                }
            } catch (IOException e) {
                LOG.trace("node={} a stream's connection is closed", self.value(), e);
            }
        }
    }
}
