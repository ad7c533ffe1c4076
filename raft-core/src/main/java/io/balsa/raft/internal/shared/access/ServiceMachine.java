package io.balsa.raft.internal.shared.access;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.shared.adapter.OwnView;
import io.balsa.raft.typed.Protocol;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Makes a database adapter the validator and query handler of a typed service. */
public interface ServiceMachine<C, Q> extends CommandValidator, QueryHandler {

    Protocol<C, ?, Q, ?> protocol();

    void check(C command);

    /** Runs a query on the apply thread, and encodes its answer. */
    byte[] answer(Q query);

    /** Does the same on another thread; empty unless the service reads concurrently. */
    Optional<Function<Q, byte[]>> concurrentReader();

    @Override
    default void validate(ByteBuffer command) {
        byte[] bytes = new byte[command.remaining()];
        command.get(bytes);
        check(Objects.requireNonNull(protocol().commands().validate(bytes), "the command is null"));
    }

    @Override
    default byte[] query(byte[] query) {
        return answer(decode(query));
    }

    @Override
    default Optional<QueryHandler> captureView() {
        return concurrentReader().map(reader -> OwnView.of(this, query -> reader.apply(decode(query))));
    }

    private Q decode(byte[] query) {
        return Objects.requireNonNull(protocol().queries().decode(query), "the query is null");
    }
}
