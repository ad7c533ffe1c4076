package io.balsa.raft.runtime.read;

import io.balsa.raft.QueryHandler;
import java.util.Objects;
import java.util.function.LongFunction;

/** A query that uses nothing but a {@link QueryHandler}. It can therefore run on a view as well as on the apply thread. */
public interface EncodedQuery<T> extends LongFunction<T> {

    T runOn(QueryHandler handler);

    /** The query runs on this state machine unless it gets a view. The caller must not change the bytes afterwards. */
    static EncodedQuery<byte[]> of(QueryHandler stateMachine, byte[] query) {
        return new EncodedQuery<>() {
            @Override
            public byte[] apply(long readIndex) {
                return runOn(stateMachine);
            }

            @Override
            public byte[] runOn(QueryHandler handler) {
                byte[] answer = handler.query(query);
                return Objects.requireNonNull(answer, "the query handler returned null")
                        .clone();
            }
        };
    }
}
