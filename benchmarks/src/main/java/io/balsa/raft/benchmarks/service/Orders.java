package io.balsa.raft.benchmarks.service;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.core.type.TypeReference;

/** A typed state machine of orders with two lines each, in JSON. Its subclasses differ in where they keep the orders. */
abstract class Orders extends TypedStateMachine<Orders.Change, Boolean, Long, Orders.Order> {

    static final Protocol<Change, Boolean, Long, Order> PROTOCOL =
            JacksonCodec.protocol(Change.class, Boolean.class, Long.class, Order.class);

    static final OrderFormat<Change, Long> FORMAT =
            new OrderFormat<>(PROTOCOL, id -> new Put(Order.of(id)), Fill::new, id -> id);

    record Line(String item, int count, long cents) {}

    record Order(long id, String customer, String status, List<Line> lines) {

        static Order of(long id) {
            return new Order(
                    id,
                    "customer-" + id % 9973,
                    "OPEN",
                    List.of(new Line("item-" + id % 101, 2, 1999), new Line("item-" + id % 103, 1, 450)));
        }
    }

    sealed interface Change {}

    record Put(Order order) implements Change {}

    /** Like {@link Put}, but first holds the apply thread for 50 ms. It waits, because three spinning nodes could take all cores. */
    record SlowPut(Order order) implements Change {}

    /** Creates the orders from {@code from} up to, but not including, {@code to}. */
    record Fill(long from, long to) implements Change {}

    /** Where a state machine keeps an order. */
    interface Store<E extends Exception> {
        void put(Order order) throws E;
    }

    Orders() {
        super(PROTOCOL);
    }

    @Override
    protected final Boolean execute(Change change) {
        return carryOut(change, this::store);
    }

    static <E extends Exception> boolean carryOut(Change change, Store<E> store) throws E {
        if (change instanceof Fill fill) {
            for (long id = fill.from(); id < fill.to(); id++) {
                store.put(Order.of(id));
            }
        } else if (change instanceof SlowPut slow) {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50);
            for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            store.put(slow.order());
        } else {
            store.put(((Put) change).order());
        }
        return true;
    }

    abstract void store(Order order);

    abstract long rows();

    /** Keeps the orders in one value, which each snapshot encodes on the apply thread. */
    static final class InState extends Orders {

        private final State<TreeMap<Long, Order>> orders =
                state(new TreeMap<>(), JacksonCodec.of(new TypeReference<>() {}));

        @Override
        void store(Order order) {
            orders.get().put(order.id(), order);
        }

        @Override
        protected Order read(Long id) {
            return Objects.requireNonNull(orders.get().get(id), "no such order");
        }

        @Override
        long rows() {
            return orders.get().size();
        }
    }

    /** Keeps the orders in a table. */
    static final class InTable extends Orders {

        private final StateTable<Long, Order> orders =
                declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));

        @Override
        void store(Order order) {
            orders.put(order.id(), order);
        }

        @Override
        protected Order read(Long id) {
            return orders.get(id).orElseThrow();
        }

        @Override
        long rows() {
            return orders.size();
        }
    }
}
