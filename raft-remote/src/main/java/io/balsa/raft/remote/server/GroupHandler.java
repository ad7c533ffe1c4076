package io.balsa.raft.remote.server;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.remote.GroupQueries;
import java.util.Objects;

/** One group's part of an endpoint's queries. A record, because a node evaluates equal queries once only if their handlers are equal. */
record GroupHandler(GroupQueries queries, int group) implements QueryHandler {

    @Override
    public byte[] query(byte[] query) {
        return Objects.requireNonNull(queries.answer(group, query), "the query handler returned null");
    }
}
