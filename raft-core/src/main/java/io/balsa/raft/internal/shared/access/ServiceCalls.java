package io.balsa.raft.internal.shared.access;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.shared.adapter.OwnView;
import io.balsa.raft.typed.Protocol;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * How a database adapter validates the commands and answers the queries of a typed service. The adapter holds this, and implements only
 * exported interfaces, because a proxy of all its interfaces could not call any other.
 *
 * @param answer runs a query on the apply thread, and encodes its answer
 */
public record ServiceCalls<C, Q>(Protocol<C, ?, Q, ?> protocol, Consumer<C> check, Function<Q, byte[]> answer) {

    public void validate(ByteBuffer command) {
        byte[] bytes = new byte[command.remaining()];
        command.get(bytes);
        check.accept(Objects.requireNonNull(protocol.commands().validate(bytes), "the command is null"));
    }

    public byte[] query(byte[] query) {
        return answer.apply(decode(query));
    }

    /** A view of {@code machine} whose queries {@code reader} answers, on any thread. */
    public QueryHandler view(QueryHandler machine, Function<Q, byte[]> reader) {
        return OwnView.of(machine, query -> reader.apply(decode(query)));
    }

    private Q decode(byte[] query) {
        return Objects.requireNonNull(protocol.queries().decode(query), "the query is null");
    }
}
