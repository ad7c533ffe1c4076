package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.runtime.machine.Application;
import java.util.function.BooleanSupplier;

/** A query that uses nothing but a {@link QueryHandler}. It can therefore run on a view as well as on the apply thread. */
public interface EncodedQuery<T> extends CallerQuery<T> {

    T runOn(Application.View view, BooleanSupplier isAbandoned);

    /** The query runs on this state machine unless it gets a view. The caller must not change the bytes afterwards. */
    static EncodedQuery<byte[]> of(Application application, QueryHandler stateMachine, byte[] query) {
        return new EncodedQuery<>() {
            @Override
            public byte[] run(long readIndex, BooleanSupplier isAbandoned) {
                return application.query(stateMachine, query, isAbandoned);
            }

            @Override
            public byte[] runOn(Application.View view, BooleanSupplier isAbandoned) {
                return view.query(query, isAbandoned);
            }
        };
    }
}
