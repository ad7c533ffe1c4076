package io.balsa.raft.runtime.request;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A short watch that travels with a command, and so needs neither a request nor a linearizable read of its own. If the command's result
 * starts with a given prefix, the node that applied the command waits briefly for a query's answer to differ from that result.
 *
 * <p>The answer comes from a committed state that includes the command, but the node may be deposed or partitioned. A follow-up is
 * also optional: any channel or endpoint may decline it. The caller therefore continues with an ordinary watch unless the answer suffices.
 *
 * <p>A follow-up reaches the channel through the calling thread, so that the channel's exported interface needs no further method.
 */
public final class FollowUp {

    private record Offer(FollowUp followUp, Object command) {}

    private static final ThreadLocal<@Nullable Offer> OFFERED = new ThreadLocal<>();

    private final byte[] query;
    private final byte[] resultPrefix;
    private final CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
    private boolean isTaken; // confined to the offering thread

    /** Takes ownership of both arrays. */
    public FollowUp(byte[] query, byte[] resultPrefix) {
        this.query = query;
        this.resultPrefix = resultPrefix;
    }

    /** Offers this follow-up while the action proposes the command on the calling thread. Call it once. */
    public <T> T offerWith(byte[] command, Supplier<T> action) {
        OFFERED.set(new Offer(this, command));
        try {
            return action.get();
        } finally {
            OFFERED.remove();
            if (!isTaken) {
                end();
            }
        }
    }

    /**
     * Takes the follow-up that is offered with this very array. A channel that rewrites commands would have to rewrite the query too, so its
     * commands get none. The caller must complete the {@link #answer} in bounded time.
     */
    @SuppressWarnings("ReferenceEquality")
    public static @Nullable FollowUp take(byte[] command) {
        Offer offer = OFFERED.get();
        if (offer == null || offer.command != command || offer.followUp.isTaken) {
            return null;
        }
        offer.followUp.isTaken = true;
        return offer.followUp;
    }

    public byte[] query() {
        return query;
    }

    public byte[] resultPrefix() {
        return resultPrefix;
    }

    /** The changed answer; empty if none came in time, for whatever reason. It may complete before the command's result. */
    public CompletableFuture<Optional<byte[]>> answer() {
        return answer;
    }

    /** Ends the follow-up without an answer, unless it has one. */
    public void end() {
        answer.complete(Optional.empty());
    }
}
