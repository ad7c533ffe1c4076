package io.balsa.raft.coordination;

import io.balsa.raft.metrics.MetricVisitor;
import java.util.Map;
import java.util.function.Consumer;

/** The state machine's metrics at one moment, which any thread may read. */
record Usage(int keys, int leases, int locks, int waiters, long storedBytes, long heapBytes, long expiredLeases)
        implements Consumer<MetricVisitor> {

    static Usage of(Tables tables, long expiredLeases) {
        return new Usage(
                tables.keyCount(),
                tables.leaseCount(),
                tables.lockCount(),
                tables.requestCount() - tables.lockCount(),
                tables.storedBytes(),
                tables.heapBytes(),
                expiredLeases);
    }

    @Override
    public void accept(MetricVisitor visitor) {
        gauge(visitor, "raft_coordination_keys", "Keys stored", keys);
        gauge(visitor, "raft_coordination_leases", "Leases that have not ended", leases);
        gauge(visitor, "raft_coordination_locks", "Locks held", locks);
        gauge(visitor, "raft_coordination_waiters", "Lock requests that wait", waiters);
        gauge(visitor, "raft_coordination_stored_bytes", "Bytes of keys, lock names and values", storedBytes);
        gauge(visitor, "raft_coordination_heap_bytes", "Estimated heap of the coordination state", heapBytes);
        visitor.counter(
                "raft_coordination_expired_leases_total", "Leases that expired", Map.of(), (double) expiredLeases);
    }

    private static void gauge(MetricVisitor visitor, String name, String help, long value) {
        visitor.gauge(name, help, Map.of(), (double) value);
    }
}
