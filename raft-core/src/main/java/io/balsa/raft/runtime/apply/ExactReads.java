package io.balsa.raft.runtime.apply;

import io.balsa.raft.runtime.request.PendingRead;
import java.util.ArrayList;
import java.util.List;

/**
 * The queued reads that must see the state at exactly their index. The apply agent ends a batch there, and serves them in the
 * same duty cycle. Apply thread only; the read slots bound their number.
 */
final class ExactReads {

    private final List<DueReads> waiting = new ArrayList<>();

    void add(DueReads read) {
        waiting.add(read);
    }

    /** The last index that may be applied before reads are served. */
    long limit(long appliedIndex) {
        if (waiting.isEmpty()) {
            return Long.MAX_VALUE;
        }
        waiting.removeIf(due -> due.index() < appliedIndex || isOver(due));
        return waiting.stream().mapToLong(DueReads::index).min().orElse(Long.MAX_VALUE);
    }

    private static boolean isOver(DueReads due) {
        PendingRead<?> read = due.next();
        return read == null || read.future().isDone();
    }
}
