package io.balsa.raft.benchmarks.index;

import io.balsa.raft.benchmarks.support.Labels;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Orders that can be found by their event and status, and by their customer. A command writes some rows, and returns its CPU time. */
final class TicketOrders extends TypedStateMachine<TicketOrders.Writes, Long, String, Long> {

    static final Protocol<Writes, Long, String, Long> PROTOCOL =
            new Protocol<>(JacksonCodec.of(Writes.class), Codec.int64(), Codec.utf8(), Codec.int64());

    private static final int EVENTS = 1_000;
    private static final int CUSTOMERS = 200_000;

    enum Indexes {
        NONE,
        HAND_KEPT,
        DECLARED;

        @Override
        public String toString() {
            return Labels.of(this);
        }
    }

    enum Write {
        INSERT,
        UPDATE_ONE_KEY,
        UPDATE_NO_KEY,
        REMOVE
    }

    record Writes(Write write, List<Long> ids) {}

    enum Status {
        HELD,
        PAID
    }

    record Order(String customer, String event, Status status, int seat, long cents, long placedAt) {}

    record ByEvent(String event, Status status, long id) implements Comparable<ByEvent> {
        private static final Comparator<ByEvent> ORDER = Comparator.comparing(ByEvent::event)
                .thenComparing(ByEvent::status)
                .thenComparingLong(ByEvent::id);

        @Override
        public int compareTo(ByEvent other) {
            return ORDER.compare(this, other);
        }
    }

    record ByCustomer(String customer, long id) implements Comparable<ByCustomer> {
        private static final Comparator<ByCustomer> ORDER =
                Comparator.comparing(ByCustomer::customer).thenComparingLong(ByCustomer::id);

        @Override
        public int compareTo(ByCustomer other) {
            return ORDER.compare(this, other);
        }
    }

    private final StateTable<Long, Order> orders =
            declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));
    private final StateTable<ByEvent, String> eventRows =
            declareTable("by-event", JacksonCodec.canonical(ByEvent.class), Codec.utf8());
    private final StateTable<ByCustomer, String> customerRows =
            declareTable("by-customer", JacksonCodec.canonical(ByCustomer.class), Codec.utf8());
    private final @Nullable TableIndex<Long, Order> byEvent;
    private final boolean keepsByHand;
    private transient volatile long restoreNanos;

    TicketOrders(Indexes indexes) {
        super(PROTOCOL);
        keepsByHand = indexes == Indexes.HAND_KEPT;
        if (indexes == Indexes.DECLARED) {
            byEvent = orders.index("by-event", (id, order) -> Key.of(order.event(), order.status()));
            var _ = orders.index("by-customer", (id, order) -> Key.of(order.customer()));
        } else {
            byEvent = null;
        }
    }

    @Override
    protected Long execute(Writes command) {
        long startNanos = cpuNanos();
        for (long id : command.ids()) {
            switch (command.write()) {
                case INSERT -> insert(id);
                case UPDATE_ONE_KEY -> update(id, Status.PAID, 0);
                case UPDATE_NO_KEY -> update(id, null, 100);
                case REMOVE -> remove(id);
            }
        }
        return cpuNanos() - startNanos;
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    static String eventOf(int number) {
        return "concert-" + number;
    }

    private void insert(long id) {
        SplittableRandom random = new SplittableRandom(id);
        Order order = new Order(
                "customer-" + random.nextInt(CUSTOMERS) + "@example.org",
                eventOf(random.nextInt(EVENTS)),
                Status.HELD,
                random.nextInt(5_000),
                random.nextInt(20_000),
                1_700_000_000_000L + id);
        orders.put(id, order);
        if (keepsByHand) {
            eventRows.put(new ByEvent(order.event(), order.status(), id), "");
            customerRows.put(new ByCustomer(order.customer(), id), "");
        }
    }

    private void update(long id, @Nullable Status newStatus, long moreCents) {
        Order old = orders.get(id).orElseThrow();
        Status status = newStatus == null ? old.status() : newStatus;
        orders.put(
                id,
                new Order(old.customer(), old.event(), status, old.seat(), old.cents() + moreCents, old.placedAt()));
        if (keepsByHand && status != old.status()) {
            eventRows.remove(new ByEvent(old.event(), old.status(), id));
            eventRows.put(new ByEvent(old.event(), status, id), "");
        }
    }

    private void remove(long id) {
        if (keepsByHand) {
            Order old = orders.get(id).orElseThrow();
            eventRows.remove(new ByEvent(old.event(), old.status(), id));
            customerRows.remove(new ByCustomer(old.customer(), id));
        }
        orders.remove(id);
    }

    /** Counts an event's paid orders. */
    @Override
    protected Long read(String event) {
        if (byEvent != null) {
            return byEvent.with(event, Status.PAID).keys().count();
        } else if (keepsByHand) {
            return eventRows
                    .range()
                    .atLeast(new ByEvent(event, Status.PAID, Long.MIN_VALUE))
                    .atMost(new ByEvent(event, Status.PAID, Long.MAX_VALUE))
                    .keys()
                    .count();
        }
        return orders.range().stream()
                .filter(row ->
                        row.getValue().event().equals(event) && row.getValue().status() == Status.PAID)
                .count();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        long startNanos = cpuNanos();
        super.restore(in);
        restoreNanos = cpuNanos() - startNanos;
    }

    long restoreNanos() {
        return restoreNanos;
    }
}
