package io.balsa.raft.typed;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends typed commands and queries; created by {@link Protocol#client}. Thread-safe.
 *
 * <p>Futures complete, fail and are cancelled like those of the underlying channel. A value that cannot be encoded throws
 * at once. If a result cannot be decoded, the future fails with an {@link IllegalStateException}, although the command was
 * applied.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> results of queries
 */
public final class TypedClient<C, R, Q, A> {

    private final Protocol<C, R, Q, A> protocol;
    private final ServiceChannel channel;

    TypedClient(Protocol<C, R, Q, A> protocol, ServiceChannel channel) {
        this.protocol = protocol;
        this.channel = channel;
    }

    /** Proposes a command. The future completes once it is applied. */
    public CompletableFuture<R> propose(C command) {
        return decoded(channel.propose(encode(command)), this::resultOf);
    }

    /** Proposes a command that is appended in this term or not at all; see {@link ServiceChannel#proposeInTerm}. */
    public CompletableFuture<R> proposeInTerm(long term, C command) {
        return decoded(channel.proposeInTerm(term, encode(command)), this::resultOf);
    }

    /** Runs a linearizable query. */
    public CompletableFuture<A> read(Q query) {
        return read(ReadPolicy.LINEARIZABLE, query);
    }

    /** Runs a query with this consistency. */
    public CompletableFuture<A> read(ReadPolicy policy, Q query) {
        byte[] bytes = protocol.queries().encode(Objects.requireNonNull(query, "query"));
        return decoded(channel.read(policy, bytes), protocol.queryResults()::decode);
    }

    private byte[] encode(C command) {
        return protocol.commands().encode(Objects.requireNonNull(command, "command"));
    }

    private R resultOf(Applied applied) {
        return protocol.results().decode(applied.result());
    }

    /** Unlike {@code thenApply}, leaves failures unwrapped and passes a cancellation or timeout back to the request. */
    private static <S, T> CompletableFuture<T> decoded(CompletableFuture<S> request, Function<S, T> decoder) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var unused = request.handle((reply, failure) -> {
            try {
                return failure == null ? result.complete(decoder.apply(reply)) : result.completeExceptionally(failure);
            } catch (Throwable e) { // the future must complete
                return result.completeExceptionally(
                        new IllegalStateException("the request succeeded, but its result cannot be decoded", e));
            }
        });
        var unusedToo = result.handle((value, failure) -> !request.isDone() && request.cancel(false));
        return result;
    }
}
