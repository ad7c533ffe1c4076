package io.balsa.raft.typed;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import java.util.Objects;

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
