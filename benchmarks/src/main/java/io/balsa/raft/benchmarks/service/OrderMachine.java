package io.balsa.raft.benchmarks.service;

import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The order service's state machine, with timed captures and restores. A command that begins with a zero byte bypasses the service. */
public final class OrderMachine implements StateMachine, CommandValidator, QueryHandler {

    private static final byte[] RAW_RESULT = Orders.PROTOCOL.results().encode(true);

    private final TypedStateMachine<?, ?, ?, ?> orders;
    private final LongSupplier rows;
    private final OrderFormat<?, ?> format;
    private final AtomicLong slowestCaptureNanos = new AtomicLong();
    private volatile long restoreNanos;

    private OrderMachine(Orders orders) {
        this(orders, orders::rows, Orders.FORMAT);
    }

    private OrderMachine(TypedStateMachine<?, ?, ?, ?> orders, LongSupplier rows, OrderFormat<?, ?> format) {
        this.orders = orders;
        this.rows = rows;
        this.format = format;
    }

    public static OrderMachine withState() {
        return new OrderMachine(new Orders.InState());
    }

    public static OrderMachine withTable() {
        return new OrderMachine(new Orders.InTable());
    }

    public static OrderMachine withProtobuf() {
        ProtobufOrders orders = new ProtobufOrders();
        return new OrderMachine(orders, orders::rows, ProtobufOrders.FORMAT);
    }

    /** The loads in this state machine's encoding. */
    public OrderLoads<?, ?> loads(RaftNode node, long seed) {
        return new OrderLoads<>(node, format, seed);
    }

    @Override
    public void validate(ByteBuffer command) {
        if (!isRaw(command)) {
            orders.validate(command);
        }
    }

    @Override
    public byte[] apply(Command command) {
        return isRaw(command.buffer()) ? RAW_RESULT.clone() : orders.apply(command);
    }

    private static boolean isRaw(ByteBuffer command) {
        return command.get(command.position()) == 0;
    }

    @Override
    public byte[] query(byte[] query) {
        return orders.query(query);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        long start = System.nanoTime();
        Optional<SnapshotWriter> writer = orders.snapshot();
        slowestCaptureNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        return writer;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        long start = System.nanoTime();
        orders.restore(in);
        restoreNanos = System.nanoTime() - start;
    }

    /** Called on the apply thread. */
    public long rows() {
        return rows.getAsLong();
    }

    /** The slowest capture since the last call. */
    public double takeSlowestCaptureMillis() {
        return slowestCaptureNanos.getAndSet(0) / 1e6;
    }

    /** The time of the last restore; zero if there was none. */
    public double restoreMillis() {
        return restoreNanos / 1e6;
    }
}
