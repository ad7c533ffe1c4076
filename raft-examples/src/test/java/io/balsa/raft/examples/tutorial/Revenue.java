package io.balsa.raft.examples.tutorial;

import io.balsa.raft.examples.tutorial.Orders.Order;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Map;

/** A command stores an order and returns its id. A query scans all orders for a customer's total. */
final class Revenue extends TypedStateMachine<Order, Long, String, Long> {

    static final Protocol<Order, Long, String, Long> PROTOCOL =
            JacksonCodec.protocol(Order.class, Long.class, String.class, Long.class);

    private final StateTable<Long, Order> orders =
            declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));
    private final State<Long> lastId = state(0L, Codec.int64());

    Revenue() {
        super(PROTOCOL);
    }

    @Override
    protected Long execute(Order order) {
        long id = lastId.set(lastId.get() + 1);
        orders.put(id, order);
        return id;
    }

    @Override
    protected boolean readsConcurrently() {
        return true;
    }

    @Override
    protected Long read(String customer) {
        return orders.range().stream()
                .map(Map.Entry::getValue)
                .filter(order -> order.customer().equals(customer))
                .mapToLong(Order::cents)
                .sum();
    }
}
