package io.balsa.raft.benchmarks.service;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.ConcurrentLoads;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.typed.TypedClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The loads that one node puts on {@link ScannedOrders}. */
public final class QueryLoads {

    private static final int OUTSTANDING_WRITES = 16;
    private static final int READS_PER_SECOND = 500;
    private static final int OUTSTANDING_SHORT_REQUESTS = 64;
    private static final int REQUESTS_PER_WRITE = 10;

    /** A stream of requests. */
    public enum Traffic {
        WRITE,
        LEASE_READ,
        LOCAL_READ,
        SCAN,
        SLOW_COMMAND,
        MOSTLY_READS
    }

    private final RaftNode node;
    private final TypedClient<Orders.Change, Boolean, Long, Orders.Order> client;

    public QueryLoads(RaftNode node) {
        this.node = node;
        client = Orders.PROTOCOL.client(node);
    }

    public void fill(long rows) {
        new OrderLoads<>(node, Orders.FORMAT, 0).fill(rows);
    }

    public ConcurrentLoads together(List<Traffic> all, long rows) {
        return new ConcurrentLoads(
                all.stream().map(traffic -> load(traffic, rows)).toList());
    }

    private Load load(Traffic traffic, long rows) {
        return switch (traffic) {
            case WRITE -> LoadKind.ASYNC.create(OUTSTANDING_WRITES, () -> write(rows));
            case LEASE_READ -> LoadKind.OPEN.create(READS_PER_SECOND, () -> read(ReadPolicy.LEASE, rows));
            case LOCAL_READ -> LoadKind.OPEN.create(READS_PER_SECOND, () -> read(ReadPolicy.LOCAL, rows));
            case SCAN -> LoadKind.ASYNC.create(1, () -> client.read(ReadPolicy.LEASE, ScannedOrders.SCAN));
            case SLOW_COMMAND ->
                LoadKind.ASYNC.create(1, () -> client.propose(new Orders.SlowPut(Orders.Order.of(below(rows)))));
            case MOSTLY_READS ->
                LoadKind.ASYNC.create(
                        OUTSTANDING_SHORT_REQUESTS,
                        () -> below(REQUESTS_PER_WRITE) == 0 ? write(rows) : read(ReadPolicy.LINEARIZABLE, rows));
        };
    }

    private CompletableFuture<?> write(long rows) {
        return client.propose(new Orders.Put(Orders.Order.of(below(rows))));
    }

    private CompletableFuture<?> read(ReadPolicy policy, long rows) {
        return client.read(policy, below(rows));
    }

    private static long below(long bound) {
        return ThreadLocalRandom.current().nextLong(bound);
    }
}
