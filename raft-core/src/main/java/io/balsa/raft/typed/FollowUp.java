package io.balsa.raft.typed;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A short watch that travels with a command, and so needs neither a request nor a linearizable read of its own. If the command's result
 * starts with a given prefix, the node that applied the command waits briefly for a query's answer to differ from that result.
 *
 * <p>The answer comes from a committed state that includes the command, but the node may be deposed or partitioned. A follow-up is
 * also optional: any channel or endpoint may decline it. The caller therefore continues with an ordinary watch unless the answer suffices.
 *
 * <p>Pass each follow-up to {@link ServiceChannel#proposeAndFollow} once. Thread-safe.
 */
public final class FollowUp {

    private final byte[] query;
    private final byte[] resultPrefix;
    private final CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();

    /** Takes ownership of both arrays. */
    public FollowUp(byte[] query, byte[] resultPrefix) {
        this.query = Objects.requireNonNull(query, "query");
        this.resultPrefix = Objects.requireNonNull(resultPrefix, "resultPrefix");
    }

    /** The query to watch. Do not modify the array. */
    public byte[] query() {
        return query;
    }

    /** The watch starts only if the command's result begins with these bytes. Do not modify the array. */
    public byte[] resultPrefix() {
        return resultPrefix;
    }

    /**
     * The changed answer; empty if none came in time, for whatever reason. The channel completes it on its own thread, possibly before
     * the command's result, so callbacks must not block.
     */
    public CompletableFuture<Optional<byte[]>> answer() {
        return answer;
    }

    /** Ends the follow-up without an answer, unless it has one. */
    public void end() {
        answer.complete(Optional.empty());
    }
}
