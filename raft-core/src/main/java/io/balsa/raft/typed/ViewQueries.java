package io.balsa.raft.typed;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.table.RowTree;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The queries that are running on views of one state machine's tables, by thread (ADR 202). Thread-safe. */
final class ViewQueries {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Running(List<RowTree<?, byte[]>> tables, CountDownLatch ended) {}

    private final Map<Thread, Running> running = new ConcurrentHashMap<>();

    // It is set before the first view is published, and spares a state machine without views the lookups.
    private boolean hasViews;

    /** A handler whose thread sees these rows. They are in the order in which the tables were declared. */
    QueryHandler viewOf(List<RowTree<?, byte[]>> tables, QueryHandler handler) {
        if (!hasViews) {
            hasViews = true;
        }
        return query -> run(new Running(tables, new CountDownLatch(1)), handler, query);
    }

    private byte[] run(Running view, QueryHandler handler, byte[] query) {
        Thread thread = Thread.currentThread();
        Running outer = running.put(thread, view);
        try {
            return handler.query(query);
        } finally {
            var unused = outer == null ? running.remove(thread) : running.put(thread, outer);
            view.ended().countDown();
        }
    }

    /** The rows that this thread's query sees; null if the thread runs no query on a view. */
    @Nullable
    List<RowTree<?, byte[]>> tables() {
        Running view = hasViews ? running.get(Thread.currentThread()) : null;
        return view == null ? null : view.tables();
    }

    boolean isAnyRunning() {
        return hasViews && !running.isEmpty();
    }

    /** Waits up to a second for the queries that are running now. If they end, none of them was waiting for this thread. */
    boolean awaitRunning() {
        long startNanos = System.nanoTime();
        try {
            for (Running query : List.copyOf(running.values())) {
                if (!query.ended().await(PATIENCE_NANOS - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
