package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.http.support.HttpTransportOptions.Reconnect;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The delay before the next dial: a random fraction of a bound that doubles with each failure ("full jitter"), so that
 * nodes that were disconnected together do not all reconnect at once.
 *
 * <p>Not thread-safe. Instances that share a random source must be used by the same thread.
 */
final class Backoff {

    private final Reconnect bounds;
    private final RandomGenerator random;
    private Duration bound;

    Backoff(Reconnect bounds, RandomGenerator random) {
        this.bounds = bounds;
        this.random = random;
        this.bound = bounds.min();
    }

    long nextNanos() {
        long nanos = random.nextLong(bound.toNanos()) + 1;
        Duration doubled = bound.multipliedBy(2);
        bound = doubled.compareTo(bounds.max()) < 0 ? doubled : bounds.max();
        return nanos;
    }

    void reset() {
        bound = bounds.min();
    }
}
