package io.balsa.raft.typed;

import io.balsa.raft.LeadershipListener;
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
        return client(new NodeChannel(node, node::propose, node::query));
    }

    /** A client whose {@link TypedClient#propose} retries through a session. Other requests go directly to the node. */
    public TypedClient<C, R, Q, A> client(RaftNode node, RaftSession session) {
        return client(new NodeChannel(Objects.requireNonNull(node, "node"), session::propose, node::query));
    }

    /**
     * A client of a node in this process that retries each request for about 30 seconds, and applies a command at most once. It needs no
     * leader yet, and outlasts any outage. Create one for each node, share it between threads, and set {@code forwardProposals}.
     *
     * <p>If the retries end after a command may have been applied, it fails with {@link io.balsa.raft.OutcomeUnknownException}. Queueing and
     * deadlines are those of a {@link RaftSession}, and a command without {@code orTimeout} must start within those 30 seconds.
     */
    public TypedClient<C, R, Q, A> retryingClient(RaftNode node) {
        var requests = new RetryingRequests(Objects.requireNonNull(node, "node"));
        return client(new NodeChannel(node, requests::propose, requests::read));
    }

    /**
     * Repeats a job on a virtual thread while this node leads, once it has applied the commands of earlier terms.
     *
     * <p>The end of the leadership, of the node or of the registration interrupts the job, and it does not run again in that term. A closing
     * node gives it two seconds to return. A later term's job on this node waits for its return. Another node's job may overlap with it, so effects happen at least once: give their
     * receiver the term and an idempotency key.
     *
     * <p>After an exception, the job runs again in 100 ms to 5 s. From its second failure in a row until its next success, health reports
     * {@link io.balsa.raft.RaftHealth.Kind#TASK_FAILING}.
     */
    public LeadershipListener.Registration whileLeading(RaftNode node, LeaderJob<C, R, Q, A> job) {
        return node.onLeadership(new LeaderLoop<>(this, node, Objects.requireNonNull(job, "job")));
    }

    /**
     * Work that only the leader does; see {@link #whileLeading}.
     *
     * @param <C> commands
     * @param <R> results of commands
     * @param <Q> queries
     * @param <A> results of queries
     */
    @FunctionalInterface
    public interface LeaderJob<C, R, Q, A> {

        /**
         * Waits for some work, does it and records it. It must block while there is none.
         *
         * @param client its commands are appended in this term or not at all, and are never retried
         * @param term the fencing token for other systems
         */
        void runOnce(TypedClient<C, R, Q, A> client, long term) throws Exception;
    }

    /** A client of a remote group, a test cluster or any other channel. */
    public TypedClient<C, R, Q, A> client(ServiceChannel channel) {
        return new TypedClient<>(this, Objects.requireNonNull(channel, "channel"));
    }
}
