package io.balsa.raft.runtime.request;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.Arrays;
import java.util.List;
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
    private List<Object> reached = List.of();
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

    /** Like {@link #direct}, and the session requests count as a remote client's: see {@link RemoteIntake#proposeRemote}. */
    static <T> T remote(Patience patience, Supplier<T> call) {
        return new WrappedCalls(patience).run(call);
    }

    /**
     * An internal interface of the library's node, which is this one or the one to which it forwards {@link RaftNode#identity}. Use it to
     * observe the node, and never for a request that a wrapper could see or change.
     *
     * @return empty for another implementation of {@code RaftNode}
     */
    public static <T> Optional<T> unwrap(RaftNode node, Class<T> type) {
        return reach(node::identity, type);
    }

    /** Like {@link #unwrap(RaftNode, Class)}, for a host. */
    public static <T> Optional<T> unwrap(RaftHost host, Class<T> type) {
        return reach(host::identity, type);
    }

    private static <T> Optional<T> reach(Supplier<NodeIdentity> identity, Class<T> type) {
        WrappedCalls call = new WrappedCalls();
        try {
            var unused = call.run(identity);
        } catch (RuntimeException e) { // a stub need not implement the method
            return Optional.empty();
        }
        return call.reached.stream().filter(type::isInstance).map(type::cast).findFirst();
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

    /** Reports the node or host that was asked for its identity, with its parts that implement internal interfaces. */
    public static void onIdentity(List<Object> asked) {
        WrappedCalls call = CURRENT.get();
        if (call != null) {
            call.reached = asked;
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
