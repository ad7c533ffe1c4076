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

    private final Reconnect limits;
    private final RandomGenerator random;
    private Duration bound;

    Backoff(Reconnect limits, RandomGenerator random) {
        this.limits = limits;
        this.random = random;
        this.bound = limits.min();
    }

    long nextNanos() {
        long nanos = random.nextLong(bound.toNanos()) + 1;
        Duration doubled = bound.multipliedBy(2);
        bound = doubled.compareTo(limits.max()) < 0 ? doubled : limits.max();
        return nanos;
    }

    void reset() {
        bound = limits.min();
    }
}
