package io.balsa.raft.examples.tutorial;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Map;
import java.util.TreeMap;

/** A command stores an order and returns its id. A query returns up to 100 orders, from an id on. */
class Orders extends TypedStateMachine<Orders.Order, Long, Long, Orders.Found> {

    record Order(String customer, long cents) {}

    record Found(Map<Long, Order> orders) {}

    static final Protocol<Order, Long, Long, Found> PROTOCOL =
            JacksonCodec.protocol(Order.class, Long.class, Long.class, Found.class);

    private final StateTable<Long, Order> orders =
            declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));
    private final State<Long> lastId = state(0L, Codec.int64());

    Orders() {
        super(PROTOCOL);
    }

    @Override
    protected Long execute(Order order) {
        long id = lastId.set(lastId.get() + 1);
        orders.put(id, order);
        return id;
    }

    @Override
    protected Found read(Long firstId) {
        Map<Long, Order> found = new TreeMap<>();
        orders.range().atLeast(firstId).stream().limit(100).forEach(row -> found.put(row.getKey(), row.getValue()));
        return new Found(found);
    }
}
