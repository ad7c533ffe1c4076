package io.balsa.raft.runtime.request;

import io.balsa.raft.cluster.NodeIdentity;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the library's calls through an application's wrapper or proxy of a node or a channel. The wrapper's methods have no parameter
 * for what the library must send or learn, so an instance marks the calling thread, and the node or client behind the wrapper reads and
 * annotates that mark (ADR 154). The requests that a wrapper makes on a marked thread are direct (ADR 66).
 */
public final class WrappedCalls {

    private static final ThreadLocal<@Nullable WrappedCalls> CURRENT = new ThreadLocal<>();

    private final @Nullable Patience patience;
    private @Nullable Object found;
    private byte @Nullable [] lastQuery;
    private int queries;

    public WrappedCalls() {
        this(null);
    }

    private WrappedCalls(@Nullable Patience patience) {
        this.patience = patience;
    }

    // --- in front of the wrapper ---

    /** Calls a wrapper. The requests that it makes on this thread are direct. */
    public static <T> T direct(Supplier<T> call) {
        return new WrappedCalls().run(call);
    }

    /** Like {@link #direct}, and the session requests count as a remote client's. */
    public static <T> T remote(Patience patience, Supplier<T> call) {
        return new WrappedCalls(patience).run(call);
    }

    /**
     * Calls {@code identity()} on a wrapper, and returns what the node or host behind it has passed to {@link #onIdentity}.
     *
     * @return empty if the call has not reached one on this thread
     */
    public static <T> Optional<T> find(Supplier<NodeIdentity> identity, Class<T> type) {
        WrappedCalls call = new WrappedCalls();
        try {
            var _ = call.run(identity);
        } catch (RuntimeException e) { // a stub need not implement the method
            return Optional.empty();
        }
        return Optional.ofNullable(call.found).filter(type::isInstance).map(type::cast);
    }

    /** Calls a wrapper, and keeps what the node behind it reports. */
    public <T> T run(Supplier<T> call) {
        WrappedCalls before = CURRENT.get();
        CURRENT.set(this);
        try {
            return call.get();
        } finally {
            CURRENT.set(before);
        }
    }

    /** Whether the wrapper sent this query to a node, unchanged, and no other. */
    public boolean forwardedOnly(byte[] query) {
        return queries == 1 && Arrays.equals(lastQuery, query);
    }

    // --- behind the wrapper ---

    public static boolean isDirect() {
        return CURRENT.get() != null;
    }

    /** The patience of the remote client for which this thread proposes, if any. */
    public static @Nullable Patience remotePatience() {
        WrappedCalls call = CURRENT.get();
        return call == null ? null : call.patience;
    }

    /** Reports the door of the node, or the profile of the host, that was asked for its identity. */
    public static void onIdentity(Object door) {
        WrappedCalls call = CURRENT.get();
        if (call != null) {
            call.found = door;
        }
    }

    /** Reports an encoded query that a node has received. */
    public static void onQuery(byte[] query) {
        WrappedCalls call = CURRENT.get();
        if (call != null) {
            call.lastQuery = query;
            call.queries++;
        }
    }
}
