package io.balsa.raft.benchmarks.service;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Int64Value;
import io.balsa.raft.benchmarks.protobuf.ProtobufCodec;
import io.balsa.raft.benchmarks.service.OrderMessages.Change;
import io.balsa.raft.benchmarks.service.OrderMessages.Fill;
import io.balsa.raft.benchmarks.service.OrderMessages.Line;
import io.balsa.raft.benchmarks.service.OrderMessages.Order;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;

/** Like {@link Orders.InTable}, with the manual's Protobuf codec for requests, results and rows. */
final class ProtobufOrders extends TypedStateMachine<Change, BoolValue, Int64Value, Order> {

    private static final Protocol<Change, BoolValue, Int64Value, Order> PROTOCOL =
            ProtobufCodec.protocol(Change.parser(), BoolValue.parser(), Int64Value.parser(), Order.parser());

    static final OrderFormat<Change, Int64Value> FORMAT = new OrderFormat<>(
            PROTOCOL,
            id -> Change.newBuilder().setPut(order(id)).build(),
            (from, to) -> Change.newBuilder()
                    .setFill(Fill.newBuilder().setFrom(from).setTo(to))
                    .build(),
            Int64Value::of);

    private final StateTable<Long, Order> orders =
            declareTable("orders", Codec.int64(), ProtobufCodec.of(Order.parser()));

    ProtobufOrders() {
        super(PROTOCOL);
    }

    /** Copies the JSON service's order, so that both carry the same data. */
    private static Order order(long id) {
        Orders.Order order = Orders.Order.of(id);
        Order.Builder copy =
                Order.newBuilder().setId(id).setCustomer(order.customer()).setStatus(order.status());
        for (Orders.Line line : order.lines()) {
            copy.addLines(Line.newBuilder()
                    .setItem(line.item())
                    .setCount(line.count())
                    .setCents(line.cents()));
        }
        return copy.build();
    }

    @Override
    protected BoolValue execute(Change change) {
        if (change.hasFill()) {
            for (long id = change.getFill().getFrom(); id < change.getFill().getTo(); id++) {
                orders.put(id, order(id));
            }
        } else {
            orders.put(change.getPut().getId(), change.getPut());
        }
        return BoolValue.of(true);
    }

    @Override
    protected Order read(Int64Value id) {
        return orders.get(id.getValue()).orElseThrow();
    }

    long rows() {
        return orders.size();
    }
}
