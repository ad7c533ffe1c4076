package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.runtime.machine.Application;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * An encoded query and its handler, for use as a map key. The key is comparable so that a hash map stays fast if
 * clients choose queries with colliding hashes.
 */
public final class WatchedQuery implements Comparable<WatchedQuery> {

    private final QueryHandler handler;
    private final byte[] bytes;
    private final int hash;

    public WatchedQuery(QueryHandler handler, byte[] bytes) {
        this.handler = handler;
        this.bytes = Objects.requireNonNull(bytes, "query").clone();
        hash = Arrays.hashCode(bytes);
    }

    public int sizeBytes() {
        return bytes.length;
    }

    /** Runs the query on a copy of its bytes, which the handler may modify. The answer is a copy too. */
    byte[] evaluate(Application application, BooleanSupplier isAbandoned) {
        return application.query(handler, bytes.clone(), isAbandoned);
    }

    @Override
    public int compareTo(WatchedQuery other) {
        return Arrays.compare(bytes, other.bytes);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity first: a handler's equals may be slow, or depend on its state
    public boolean equals(Object other) {
        return other instanceof WatchedQuery that
                && Arrays.equals(bytes, that.bytes)
                && (handler == that.handler || handler.equals(that.handler));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
