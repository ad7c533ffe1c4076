package io.balsa.raft.examples.kvstore.http;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;

/**
 * Bounds a server's connections. At the limit, a new connection replaces the one that has been idle longest, so that
 * health probes still get through. Thread-safe.
 */
final class OpenConnections {
    private final int limit;
    private final Set<Connection> open = new HashSet<>();

    OpenConnections(int limit) {
        this.limit = limit;
    }

    /** Returns false if the limit is reached and every connection is busy. */
    synchronized boolean add(Connection connection) {
        if (open.size() >= limit) {
            long nowNanos = System.nanoTime();
            open.stream()
                    .filter(Connection::isIdle)
                    .max(Comparator.comparingLong(each -> nowNanos - each.sinceNanos()))
                    .ifPresent(idle -> {
                        open.remove(idle);
                        idle.close();
                    });
        }
        return open.size() < limit && open.add(connection);
    }

    synchronized void remove(Connection connection) {
        open.remove(connection);
    }
}
