package io.balsa.raft.runtime.feature.watch;

import io.balsa.raft.QueryHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A node that parks reads for a caller who knows only the digest of an answer, as an endpoint does. */
public interface Watchable {

    /**
     * Like {@link io.balsa.raft.RaftNode#awaitChange}. Unless the request is refused at once, the future is a {@link Watch}.
     *
     * @param handler empty for the state machine. Equal queries share an evaluation if their handlers are equal
     * @param knownDigest the {@link Watch#digest} of the known answer
     * @return the new answer, which equal watches share and must not modify; empty if it is unchanged
     */
    CompletableFuture<Optional<byte[]>> awaitDigestChange(
            Optional<QueryHandler> handler, byte[] query, byte[] knownDigest, Duration maxWait);
}
