package io.balsa.raft.compatibility.driver;

import io.balsa.raft.RaftNode;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A typed service whose snapshot has what the seventh release added: a state beside two tables with rows, and an empty table.
 *
 * <p>The golden files hold what {@link #create} wrote and what {@link #resume} made of it, so neither may change its commands.
 */
final class SampleTables extends TypedStateMachine<SampleTables.Order, Long, String, Long> {

    record Order(String customer, long cents, Optional<String> memo) {}

    private static final Protocol<Order, Long, String, Long> PROTOCOL =
            JacksonCodec.protocol(Order.class, Long.class, String.class, Long.class);

    private final State<Long> lastId = state(0L, Codec.int64());
    private final StateTable<Long, Order> orders =
            declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));
    private final StateTable<String, Long> totals = declareTable("totals", Codec.utf8(), Codec.int64());

    private SampleTables() {
        super(PROTOCOL);
        declareTable("empty", Codec.utf8(), Codec.utf8());
    }

    /** Leaves rows in a snapshot, and commands that add and replace rows in the log behind that snapshot. */
    static void create(Path store) throws IOException {
        try (RaftNode node = SampleStores.start(store, new SampleTables())) {
            order(node, "zoë");
            order(node, "ann");
            node.snapshots().trigger().join();
            order(node, "ann");
            order(node, "bob");
        }
    }

    /** Adds an order, and takes a snapshot of all rows. */
    static void resume(Path store) throws IOException {
        try (RaftNode node = SampleStores.start(store, new SampleTables())) {
            order(node, "zoë");
            node.snapshots().trigger().join();
        }
    }

    /** The amount depends on the customer's total, so a row that was restored wrongly also changes the new rows. */
    private static void order(RaftNode node, String customer) {
        var client = PROTOCOL.client(node);
        long total = client.read(customer).join();
        Optional<String> memo = total == 0 ? Optional.of("first") : Optional.empty();
        client.propose(new Order(customer, total + 100, memo)).join();
    }

    @Override
    protected Long execute(Order order) {
        long id = lastId.set(lastId.get() + 1);
        orders.put(id, order);
        totals.put(order.customer(), read(order.customer()) + order.cents());
        return id;
    }

    @Override
    protected Long read(String customer) {
        return totals.get(customer).orElse(0L);
    }
}
