package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.QueryHandler;

/** A view of one of the library's state machines. It stands in for the {@code query} of that state machine, and of no wrapper. */
public record OwnView(QueryHandler machine, QueryHandler view) implements QueryHandler {

    /** Called by the state machine's {@code captureView}. */
    public static QueryHandler of(QueryHandler machine, QueryHandler view) {
        ViewCheck.onOwnView(machine);
        return new OwnView(machine, view);
    }

    @Override
    public byte[] query(byte[] query) {
        return view.query(query);
    }
}
