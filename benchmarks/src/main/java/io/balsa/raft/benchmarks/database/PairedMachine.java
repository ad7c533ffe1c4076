package io.balsa.raft.benchmarks.database;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.rocksdb.RocksDBException;

/**
 * Times each transaction of an adapter, from its first command to the end of its commit, which includes the library's hashing,
 * sessions and record encoding. The baseline applies the same batches one transaction later, before or after the adapter at random,
 * because whichever runs first after a wake-up finds cold CPU caches. Takes no snapshots. Apply thread only.
 */
final class PairedMachine implements DurableStateMachine {

    record Totals(long commands, long batches, long adapterNanos, long directNanos) {}

    private final DurableStateMachine adapter;
    private final DirectDatabase direct;
    private final SplittableRandom order = new SplittableRandom(1);
    private List<byte[]> batch = new ArrayList<>();
    private List<byte[]> previous = List.of();
    private long startNanos;
    private long previousNanos;
    private Totals totals = new Totals(0, 0, 0, 0);

    PairedMachine(DurableStateMachine adapter, DirectDatabase direct) {
        this.adapter = adapter;
        this.direct = direct;
    }

    /** Covers the batches that both databases have applied. */
    Totals totals() {
        return totals;
    }

    @Override
    public byte[] apply(Command command) {
        if (batch.isEmpty()) {
            if (order.nextBoolean()) {
                replayPrevious();
            }
            startNanos = System.nanoTime();
        }
        batch.add(command.data());
        return adapter.apply(command);
    }

    @Override
    public void commit(RecordChanges changes) {
        adapter.commit(changes);
        if (!batch.isEmpty()) {
            long nanos = System.nanoTime() - startNanos;
            replayPrevious();
            previous = batch;
            previousNanos = nanos;
            batch = new ArrayList<>();
        }
    }

    private void replayPrevious() {
        if (previous.isEmpty()) {
            return;
        }
        long start = System.nanoTime();
        try {
            direct.apply(previous);
        } catch (SQLException | RocksDBException e) {
            throw new IllegalStateException(e);
        }
        long nanos = System.nanoTime() - start;
        totals = new Totals(
                totals.commands() + previous.size(),
                totals.batches() + 1,
                totals.adapterNanos() + previousNanos,
                totals.directNanos() + nanos);
        previous = List.of();
    }

    @Override
    public void open(RecordSink stored) {
        adapter.open(stored);
    }

    @Override
    public void clear() {
        adapter.clear();
    }

    @Override
    public void close() {
        adapter.close();
    }
}
