package io.balsa.raft.benchmarks.service;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.Arrivals;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.load.Retries;
import io.balsa.raft.typed.TypedClient;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The loads that one node puts on the order service. For one thread, and one load at a time. */
public final class OrderLoads<C, Q> {

    private static final int ROWS_PER_FILL = 1000;
    private static final int REQUESTS_PER_READ = 10;

    /** What a load sends. */
    public enum Request {
        BYTES,
        BYTES_IN_SESSION,
        TYPED,
        TYPED_IN_SESSION,
        READ
    }

    private final RaftNode node;
    private final OrderFormat<C, Q> format;
    private final TypedClient<C, ?, Q, ?> client;
    private final int rawBytes;
    private final SplittableRandom random;
    private final AtomicLong failures = new AtomicLong();
    private @Nullable RaftSession session;

    OrderLoads(RaftNode node, OrderFormat<C, Q> format, long seed) {
        this.node = node;
        this.format = format;
        client = format.protocol().client(node);
        rawBytes = format.protocol().commands().encode(format.put().apply(500)).length;
        random = new SplittableRandom(seed);
    }

    public void fill(long rows) {
        for (long from = 0; from < rows; from += ROWS_PER_FILL) {
            C fill = format.fill().apply(from, Math.min(rows, from + ROWS_PER_FILL));
            Retries.untilSuccess(() -> client.propose(fill)).join();
        }
    }

    public Load closedLoop(Request request, int concurrency, long rows) {
        return LoadKind.ASYNC.create(concurrency, operation(request, rows));
    }

    /** Typed writes in a session and some reads, at a fixed rate. A request that fails or is late is counted, and the load goes on. */
    public Load mixed(int perSecond, long rows) {
        Supplier<CompletableFuture<?>> write = operation(Request.TYPED_IN_SESSION, rows);
        Supplier<CompletableFuture<?>> read = operation(Request.READ, rows);
        failures.set(0);
        return LoadKind.OPEN.create(
                perSecond,
                () -> (random.nextInt(REQUESTS_PER_READ) == 0 ? read : write)
                        .get()
                        .orTimeout(Arrivals.DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((result, failure) -> failure == null ? 0L : failures.incrementAndGet()));
    }

    /** The failed requests of the last {@link #mixed} load. */
    public long failures() {
        return failures.get();
    }

    private Supplier<CompletableFuture<?>> operation(Request request, long rows) {
        return switch (request) {
            case BYTES -> () -> node.propose(new byte[rawBytes]);
            case BYTES_IN_SESSION -> {
                RaftSession shared = newSession();
                yield () -> shared.propose(new byte[rawBytes]);
            }
            case TYPED -> () -> client.propose(put(rows));
            case TYPED_IN_SESSION -> {
                var inSession = format.protocol().client(node, newSession());
                yield () -> inSession.propose(put(rows));
            }
            case READ -> () -> client.read(ReadPolicy.LINEARIZABLE, format.get().apply(random.nextLong(rows)));
        };
    }

    private C put(long rows) {
        return format.put().apply(random.nextLong(rows));
    }

    /** The previous session may have expired during other loads. */
    private RaftSession newSession() {
        if (session != null) {
            var _ = session.end();
        }
        try {
            RaftSession opened = RaftSession.open(node.sessions()).join();
            session = opened;
            return opened;
        } catch (CompletionException e) {
            throw new IllegalStateException("cannot open a session: " + e.getCause(), e);
        }
    }
}
