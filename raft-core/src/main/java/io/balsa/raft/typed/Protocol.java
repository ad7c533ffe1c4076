package io.balsa.raft.typed;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * The codecs that a service's state machine and its clients share.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> results of queries
 * @param commands the codec for commands
 * @param results the codec for their results
 * @param queries the codec for queries
 * @param queryResults the codec for their results
 */
public record Protocol<C, R, Q, A>(Codec<C> commands, Codec<R> results, Codec<Q> queries, Codec<A> queryResults) {

    /** Rejects a missing codec. */
    public Protocol {
        Objects.requireNonNull(commands, "commands");
        Objects.requireNonNull(results, "results");
        Objects.requireNonNull(queries, "queries");
        Objects.requireNonNull(queryResults, "queryResults");
    }

    /**
     * A state machine over one mutable object, which need not depend on this library. See {@link TypedStateMachine} for the rules.
     *
     * @param initial copied through the codec, which also writes the snapshots
     * @param executor applies a command to the object
     * @param reader evaluates a query against it
     */
    public <S> TypedStateMachine<C, R, Q, A> stateMachine(
            S initial, Codec<S> codec, BiFunction<S, C, R> executor, BiFunction<S, Q, A> reader) {
        Objects.requireNonNull(executor, "executor");
        Objects.requireNonNull(reader, "reader");
        return new TypedStateMachine<>(this) {
            private final State<S> value = state(initial, codec);

            @Override
            protected R execute(C command) {
                return executor.apply(value.get(), command);
            }

            @Override
            protected A read(Q query) {
                return reader.apply(value.get(), query);
            }
        };
    }

    /** A client of a node in this process. Like {@link RaftNode#propose}, it never retries. */
    public TypedClient<C, R, Q, A> client(RaftNode node) {
        return client(new NodeChannel(node, node::propose));
    }

    /** A client whose {@link TypedClient#propose} retries through a session. Other requests go directly to the node. */
    public TypedClient<C, R, Q, A> client(RaftNode node, RaftSession session) {
        return client(new NodeChannel(Objects.requireNonNull(node, "node"), session::propose));
    }

    /** A client of a remote group, a test cluster or any other channel. */
    public TypedClient<C, R, Q, A> client(ServiceChannel channel) {
        return new TypedClient<>(this, Objects.requireNonNull(channel, "channel"));
    }
}
