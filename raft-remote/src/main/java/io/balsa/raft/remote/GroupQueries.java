package io.balsa.raft.remote;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;

/** Answers remote queries in place of a state machine that is a {@link QueryHandler}. */
@FunctionalInterface
public interface GroupQueries {

    /**
     * Runs on the group's apply thread, as in {@link RaftNode#read}, so it must be read-only and fast. An exception
     * fails only this query, and its message is sent to the client.
     *
     * @return the answer, which must not be modified afterwards
     */
    byte[] answer(int group, byte[] query);
}
