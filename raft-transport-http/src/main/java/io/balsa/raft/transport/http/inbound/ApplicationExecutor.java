package io.balsa.raft.transport.http.inbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.cluster.NodeId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;

/** What a mounted transport knows about the executor of the application's server (ADR 150). Thread-safe. */
public final class ApplicationExecutor {

    private static final int THREADS_PER_PEER = 5;

    /** The class behind {@code Executors.newVirtualThreadPerTaskExecutor}, which is not public. */
    private static final String THREAD_PER_TASK = "java.util.concurrent.ThreadPerTaskExecutor";

    private final NodeId self;
    private final OptionalInt declaredThreads;
    private final IntSupplier peers;
    private final AtomicBoolean reported = new AtomicBoolean();

    public ApplicationExecutor(NodeId self, OptionalInt declaredThreads, IntSupplier peers) {
        this.self = self;
        this.declaredThreads = declaredThreads;
        this.peers = peers;
    }

    /** Whether the executor is known to have enough threads for a control stream from each peer. */
    public boolean allowsControlStreams(HttpExchange exchange) {
        int needed = THREADS_PER_PEER * Math.max(1, peers.getAsInt());
        int known = declaredThreads.orElseGet(
                () -> of(exchange).map(ApplicationExecutor::knownThreads).orElse(0));
        if (known < needed && !reported.getAndSet(true)) {
            LOG.info(
                    "node={} heartbeats share the connection for entries, because the HTTP server's executor is not known to have {} threads; if it has, call mounted(threads)",
                    self.value(),
                    needed);
        }
        return known >= needed;
    }

    /** The executor that runs this request. Empty if the exchange is an adapter for a server that does not name one. */
    static Optional<Executor> of(HttpExchange exchange) {
        try {
            return Optional.ofNullable(exchange.getHttpContext())
                    .map(HttpContext::getServer)
                    .map(HttpServer::getExecutor);
        } catch (UnsupportedOperationException _) {
            return Optional.empty();
        }
    }

    /** How many tasks the executor certainly runs at once. */
    private static int knownThreads(Executor executor) {
        if (executor instanceof ThreadPoolExecutor pool) {
            // A pool grows beyond its core size only when its queue is full.
            return pool.getQueue().remainingCapacity() == 0 ? pool.getMaximumPoolSize() : pool.getCorePoolSize();
        }
        if (executor instanceof ForkJoinPool pool) {
            return pool.getParallelism();
        }
        return executor.getClass().getName().equals(THREAD_PER_TASK) ? Integer.MAX_VALUE : 0;
    }
}
