package io.balsa.raft;

/** Implemented by a {@link StateMachine} that serves encoded queries, for {@link RaftNode#query} and remote clients. */
@FunctionalInterface
public interface QueryHandler {

    /** Evaluates a query on the apply thread, without changing the state. An exception fails only this query. */
    byte[] query(byte[] query);
}
