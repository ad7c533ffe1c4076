package io.balsa.raft.runtime.feature.watch;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.runtime.request.RemoteIntake;
import io.balsa.raft.runtime.request.WrappedCalls;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A node that serves watches for a caller that knows only the digest of the previous result. A remote endpoint is such
 * a caller. The futures bypass the callback executor.
 */
public interface Watchable {

    /** The failure of a watch that no node can hold, however idle. The caller must poll. */
    final class PollingOnlyException extends RuntimeException {
        private static final long serialVersionUID = 1;

        PollingOnlyException() {
            super("the node's wrapper supports only polling");
        }
    }

    /** The watches of a node, or of an application's wrapper of one; empty for another implementation of {@link RaftNode}. */
    static Optional<Watchable> of(RaftNode node) {
        return RemoteIntake.isUnwrapped(node)
                ? Optional.of((Watchable) node)
                : WrappedCalls.unwrap(node, Watchable.class).map(behind -> new WrappedWatches(node, behind));
    }

    /**
     * Like {@link RaftNode#awaitChange}. Unless the request is refused at once, the future is a
     * {@link PendingWatch}.
     *
     * @param handler the handler of the query; empty to use the state machine. Equal queries share an evaluation if
     *     their handlers are equal
     * @param knownDigest the {@link Watch#digest} of the known answer
     * @return the new answer, which equal watches share, so the caller must not modify it; empty if the answer is
     *     unchanged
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
}
