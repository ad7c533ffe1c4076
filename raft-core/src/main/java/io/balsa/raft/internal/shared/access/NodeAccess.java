package io.balsa.raft.internal.shared.access;

import io.balsa.raft.Applied;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.metrics.RaftMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What endpoints, coordinators and metrics need of a node beyond its public API (ADR 154). Thread-safe.
 *
 * <p>An application's wrapper sees each request in its ordinary methods, and the reports come from the node behind it. The futures bypass
 * the callback executor, so their callbacks must never block.
 */
public interface NodeAccess {

    /**
     * The message, in every release, with which a timed state machine without a handler refuses a query. A coordinator relies on the text,
     * which is all that the client protocol carries (ADR 111).
     */
    String NO_QUERY_HANDLER = "the state machine does not implement QueryHandler";

    /** The library's node. It is a class, so that a proxy is never taken for one and bypassed. */
    abstract class Owner extends ContextLoader.Owner {

        protected Owner(ContextLoader loader) {
            super(loader);
        }

        protected abstract NodeAccess access();
    }

    /** The access to the library's node, to a wrapper or proxy of one, or to any other implementation. */
    static NodeAccess of(RaftNode node) {
        return node instanceof Owner own ? own.access() : new WrapperAccess(node);
    }

    // --- requests ---

    /** See {@link RaftNode#propose}. */
    CompletableFuture<Applied> propose(byte[] command);

    /**
     * Proposes the session request of a remote client, which retries a refusal by itself. An overloaded node therefore refuses it even
     * without {@code maxQueueDelay}. A wrapper sees it in {@link RaftNode#sessions}.
     */
    CompletableFuture<byte[]> proposeRemote(byte[] request, ClientDeadline clientDeadline, DeferredWakeups wakeups);

    /** Reads linearizably the expiry with which a session was opened; empty if the group has no such session. */
    CompletableFuture<OptionalLong> sessionExpiry(long session);

    /** See {@link RaftNode#read(ReadPolicy, long, Supplier)}. */
    <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query);

    /** See {@link RaftNode#query(ReadPolicy, byte[])}. */
    CompletableFuture<byte[]> query(ReadPolicy policy, byte[] query);

    /** See {@link RaftNode#query(ReadPolicy, long, byte[])}. */
    CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query);

    /** See {@link RaftNode#awaitChange}. */
    CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait);

    /**
     * Asks the leader to fail an entry that waits for a verdict (ADR 297). The request may be repeated.
     *
     * @param isForced whether to do so even if a node has shown the entry's success
     */
    CompletableFuture<SkipOutcome> skip(long index, boolean isForced);

    // --- watches of a caller that knows only the digest of the previous answer ---

    /** Whether one of the library's nodes is there to hold a watch. If not, the caller must poll. */
    boolean holdsWatches();

    /**
     * Like {@link RaftNode#awaitChange}. Unless the request is refused at once, the future is a {@link PendingWatch}.
     *
     * @param handler the handler of the query; empty to use the state machine. Equal queries share an evaluation if
     *     their handlers are equal
     * @param knownDigest the {@link WatchDigest#of} of the known answer
     * @return the new answer, which equal watches share, so the caller must not modify it; empty if the answer is
     *     unchanged; or a {@link PollingOnlyException}
     */
    CompletableFuture<Optional<byte[]>> awaitDigestChange(
            Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait);

    /**
     * Like {@link #awaitDigestChange}, but starts once {@code index} is applied, without a linearizable read. The answer
     * is that of a committed state, which may be stale.
     *
     * @param index an index that this node knows to be committed
     */
    CompletableFuture<Optional<byte[]>> awaitDigestChangeFrom(
            long index, Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait);

    // --- reports; an Optional is empty unless one of the library's nodes is there ---

    /**
     * Whether this node's commands wait only for the leader's state machine, so that no other node could return their results sooner.
     *
     * @param attemptNanos the client's attempt timeout, which says how much delay by this node matters
     */
    boolean onlyAwaitsLeader(long attemptNanos);

    /** The same as {@code metrics().queues()}, but cheap enough for a host's thousands of groups, because it reads no histogram. */
    RaftMetrics.Queues queues();

    /** The same as {@code metrics().firstDifferingIndex()}, and as cheap as {@link #queues}. */
    long firstDifferingIndex();

    /** The same as {@code metrics().state().tables()}, and as cheap as {@link #queues}. */
    List<RaftMetrics.Table> tables();

    /** How often an entry has thrown on this node since its start, and has then waited for a verdict. As cheap as {@link #queues}. */
    long thrownCount();

    /** The first of those exceptions, which the testkit reports as a test's failure. */
    Optional<Throwable> firstThrown();

    Optional<Profile> profile();

    Optional<Diagnosis> diagnosis();

    /** The metrics of the library's own state machines, and of a witness (ADR 118). */
    Optional<StateMeter> stateMeter();
}
