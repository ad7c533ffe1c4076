package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.balsa.raft.coordination.Tables.KeyRow;
import io.balsa.raft.coordination.Tables.LeaseRow;
import io.balsa.raft.coordination.Tables.RequestRow;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class HeapCostTest {

    private static final int ROWS = 100_000;
    private static final long FIRST_ID = 1_000_000;

    private final Tables tables = new Tables(0);

    @Test
    void removedRowsCostNothing() {
        LeaseRow lease = new LeaseRow(1, 1000, 1000, 0);
        tables.putLease(lease);
        tables.putKey(new KeyRow(new KeyValue("key", "\u20ac", 1), 0));
        tables.putKey(new KeyRow(new KeyValue("key", "longer", 2), 1));
        tables.addRequest(new RequestRow(3, 1, 1, "lock", "value"));

        tables.removeLease(lease);

        assertThat(tables.heapBytes()).isZero();
    }

    @Test
    @Tag("soak")
    void theEstimatesMatchTheHeap() {
        measure("lease", id -> tables.putLease(new LeaseRow(id, 1000, 1000, 0)));
        measure("key", id -> tables.putKey(new KeyRow(new KeyValue(text('a', id), text('v', id), id), 0)));
        measure("leased key", id -> tables.putKey(new KeyRow(new KeyValue(text('b', id), text('v', id), id), id)));
        measure("held lock", id -> tables.addRequest(new RequestRow(id, id, 200, text('l', id), text('v', id))));
        measure("waiter", id -> tables.addRequest(new RequestRow(id + ROWS, id, 201, text('l', id), text('v', id))));
    }

    /** Twenty characters. */
    private static String text(char kind, long id) {
        return kind + "/service/id/" + id;
    }

    private void measure(String what, LongConsumer addRow) {
        long usedBefore = usedHeap();
        long estimateBefore = tables.heapBytes();
        for (long id = FIRST_ID; id < FIRST_ID + ROWS; id++) {
            addRow.accept(id);
        }
        long measured = (usedHeap() - usedBefore) / ROWS;
        long estimated = (tables.heapBytes() - estimateBefore) / ROWS;
        System.out.println(what + ": " + measured + " bytes measured, " + estimated + " estimated");
        assertThat(estimated).as(what).isCloseTo(measured, withinPercentage(15));
    }

    /** The serial collector compacts fully only at every fourth collection. */
    private static long usedHeap() {
        Runtime runtime = Runtime.getRuntime();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }
}
