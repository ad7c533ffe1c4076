package io.balsa.raft.benchmarks.database;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Times each transaction of an adapter, from its first command to the end of its commit, which includes the library's hashing,
 * sessions and record encoding. {@link #replay} then times the same batches on the baseline. Takes no snapshots. Apply thread only.
 */
final class PairedMachine implements DurableStateMachine {

    record Totals(long commands, long batches, long adapterNanos, long directNanos) {}

    private final DurableStateMachine adapter;
    private final DirectDatabase direct;
    private final List<List<byte[]>> batches = new ArrayList<>();
    private List<byte[]> batch = new ArrayList<>();
    private long startNanos;
    private long adapterNanos;
    private long directNanos;
    private long commandCount;
    private long batchCount;

    PairedMachine(DurableStateMachine adapter, DirectDatabase direct) {
        this.adapter = adapter;
        this.direct = direct;
    }

    @Override
    public byte[] apply(Command command) {
        if (batch.isEmpty()) {
            startNanos = System.nanoTime();
        }
        batch.add(command.data());
        return adapter.apply(command);
    }

    @Override
    public void commit(RecordChanges changes) {
        adapter.commit(changes);
        if (!batch.isEmpty()) {
            adapterNanos += System.nanoTime() - startNanos;
            batches.add(batch);
            batch = new ArrayList<>();
        }
    }

    /** Applies the batches since the last call to the baseline, and returns the totals since the start. */
    Totals replay() {
        long start = System.nanoTime();
        try {
            for (List<byte[]> commands : batches) {
                direct.apply(commands);
                commandCount += commands.size();
            }
        } catch (SQLException | RocksDBException e) {
            throw new IllegalStateException(e);
        }
        directNanos += System.nanoTime() - start;
        batchCount += batches.size();
        batches.clear();
        return new Totals(commandCount, batchCount, adapterNanos, directNanos);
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
