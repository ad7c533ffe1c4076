package io.balsa.raft.internal.shared.support;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the library's calls through an application's wrapper or proxy of a node or a channel. The wrapper's methods have no parameter
 * for what the library must send or learn, so an instance marks the calling thread, and the node or client behind the wrapper reads and
 * annotates that mark (ADR 154). The requests that a wrapper makes on a marked thread are direct (ADR 66), unless only a session has marked it.
 */
public final class CurrentCaller {

    private static final ThreadScoped<CurrentCaller> CURRENT = new ThreadScoped<>();
    private static final ThreadScoped<Consumer<SessionQueues>> SESSION = new ThreadScoped<>();

    private final @Nullable ClientDeadline clientDeadline;
    private @Nullable Object found;
    private byte @Nullable [] lastQuery;
    private int queries;

    public CurrentCaller() {
        this(null);
    }

    private CurrentCaller(@Nullable ClientDeadline clientDeadline) {
        this.clientDeadline = clientDeadline;
    }

    // --- in front of the wrapper ---

    /** Calls a wrapper. The requests that it makes on this thread are direct. */
    public static <T> T direct(Supplier<T> call) {
        return new CurrentCaller().run(call);
    }

    /** Like {@link #direct}, and the session requests count as a remote client's. */
    public static <T> T remote(ClientDeadline clientDeadline, Supplier<T> call) {
        return new CurrentCaller(clientDeadline).run(call);
    }

    /**
     * Calls {@code identity()} on a wrapper, and returns what the node or host behind it has passed to {@link #onIdentity}.
     *
     * @return empty if the call has not reached one on this thread
     */
    public static <T> Optional<T> find(Supplier<?> identity, Class<T> type) {
        CurrentCaller call = new CurrentCaller();
        try {
            var _ = call.run(identity);
        } catch (RuntimeException _) { // a stub need not implement the method
            return Optional.empty();
        }
        return Optional.ofNullable(call.found).filter(type::isInstance).map(type::cast);
    }

    /** Calls a wrapper, and keeps what the node behind it reports. */
    public <T> T run(Supplier<T> call) {
        return CURRENT.call(this, call);
    }

    /** Calls a session's channel, and reports the limits of the node or client behind it if the request stays on this thread. */
    public static <T> T ofSession(Consumer<SessionQueues> onReached, Supplier<T> call) {
        return SESSION.call(onReached, call);
    }

    /** Whether the wrapper sent this query to a node, unchanged, and no other. */
    public boolean forwardedOnly(byte[] query) {
        return queries == 1 && Arrays.equals(lastQuery, query);
    }

    // --- behind the wrapper ---

    public static boolean isDirect() {
        return CURRENT.get() != null;
    }

    /** The deadline of the remote client for which this thread proposes, if any. */
    public static @Nullable ClientDeadline remoteDeadline() {
        CurrentCaller call = CURRENT.get();
        return call == null ? null : call.clientDeadline;
    }

    /** Reports the limits of the node or client that has received a session's request. */
    public static void onSessionRequest(SessionQueues limits) {
        Consumer<SessionQueues> onReached = SESSION.get();
        if (onReached != null) {
            onReached.accept(limits);
        }
    }

    /** Reports the access to the node, or the profile of the host, that was asked for its identity. */
    public static void onIdentity(Object access) {
        CurrentCaller call = CURRENT.get();
        if (call != null) {
            call.found = access;
        }
    }

    /** Reports an encoded query that a node has received. */
    public static void onQuery(byte[] query) {
        CurrentCaller call = CURRENT.get();
        if (call != null) {
            call.lastQuery = query;
            call.queries++;
        }
    }
}
